<script lang="ts">
  // Describes the failure of a check: as a drawing if a log has the wrong entries, and otherwise in words.
  import type { Lang } from '../base/lang.ts';
  import { simplifyMessage } from '../player/simplifyMessage.ts';
  import type { Blame } from './blame.ts';
  import LogRows from './LogRows.svelte';
  import { exerciseMessages } from './messages.ts';

  let { lang, blamed }: { lang: Lang; blamed: Blame } = $props();

  const t = $derived(exerciseMessages(lang));
  const { failure, kind, lines, shared } = $derived(blamed);
  const message = $derived(simplifyMessage((failure.logs?.event ?? failure.message)[lang]));
  /**
   * The description of the failure's cause. It is shown only if the grader identified a faulty line. Without a line,
   * the description may be about code that is correct.
   */
  const cause = $derived(lines.length > 0 ? failure.cause?.what : undefined);
</script>

<p>
  {kind === 'wrong' || shared ? t.tried : ''}{shared ? t.checkBoth(message, ...shared) : message}
  {cause ? simplifyMessage(cause[lang]) : ''}
</p>
{#if failure.logs}
  <LogRows {lang} logs={failure.logs} />
{/if}
