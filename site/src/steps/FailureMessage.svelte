<script lang="ts">
  // Describes the failure of a check with only the lines of the blamed exercise. Wrong log entries are drawn.
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import type { BriefFailure } from '../player/decodedRun.ts';
  import FailureView from '../player/FailureView.svelte';
  import { asSentence } from '../player/format.ts';
  import { type Blame, blamedCode } from './blame.ts';
  import LogRows from './LogRows.svelte';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    blamed: Blame;
    /** The files that were checked. */
    files: Files;
    offersHints?: boolean;
    /** Opens a line in the editor. */
    ongo?: ((file: string, line: number) => void) | undefined;
  }
  let { lang, blamed, files, offersHints = false, ongo }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  const { failure, kind, shared } = $derived(blamed);
  const message = $derived(asSentence((failure.logs?.event ?? failure.message)[lang]));

  const shown = $derived.by((): BriefFailure => {
    const intro = kind === 'wrong' || shared ? t.tried : '';
    const described = {
      message: { ...failure.message, [lang]: intro + (shared ? t.checkBoth(message, ...shared) : message) },
    };
    const hints = offersHints ? (failure.hints ?? []) : [];
    const code = blamedCode(blamed, files);
    // Without a faulty line, the cause may be about code that is correct.
    const cause = code.length > 0 && failure.cause && { cause: { ...failure.cause, others: [] } };
    return { opening: { ...described, ...cause, code, proven: kind === 'wrong' }, hints };
  });
</script>

<FailureView {lang} failure={shown} {ongo} />
{#if failure.logs}
  <LogRows {lang} logs={failure.logs} />
{/if}
