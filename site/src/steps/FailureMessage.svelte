<script lang="ts">
  // Describes the failure of a check with only the lines of the blamed exercise. Wrong log entries are drawn.
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import type { BriefFailure } from '../player/decodedRun.ts';
  import FailureView from '../player/FailureView.svelte';
  import { asSentence } from '../player/format.ts';
  import type { Blame } from './blame.ts';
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
  const { failure, kind, lines, shared, exercise } = $derived(blamed);
  const message = $derived(asSentence((failure.logs?.event ?? failure.message)[lang]));

  const shown = $derived.by((): BriefFailure => {
    const intro = kind === 'wrong' || shared ? t.tried : '';
    const described = {
      message: { ...failure.message, [lang]: intro + (shared ? t.checkBoth(message, ...shared) : message) },
    };
    const hints = offersHints ? (failure.hints ?? []) : [];
    // Without a faulty line, the cause may be about code that is correct.
    if (!exercise || lines.length === 0) return { opening: described, hints };

    const { file } = exercise;
    const { time, server } = failure;
    const source = files[file]?.split('\n') ?? [];
    const blank = { en: '', zh: '' };
    const quoted = lines.map(({ line, role }) => {
      const text = source[line - 1]?.trim() ?? '';
      return { file, line, text, role: role ?? blank, time, server };
    });
    // The cause has no title, because "First wrong step" would be mistaken for an exercise.
    const what = failure.cause?.what ?? blank;
    const cause = { rule: '', title: blank, what, time, server, lines: quoted };
    return { opening: { ...described, cause, proven: kind === 'wrong' }, hints };
  });
</script>

<FailureView {lang} failure={shown} {ongo} />
{#if failure.logs}
  <LogRows {lang} logs={failure.logs} />
{/if}
