<script lang="ts">
  // A failure as all coding pages show it: one sentence, the cause with its lines, and hints on request.
  import { type Snippet, untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Failure } from '../grader/api.ts';
  import FailureDetails from '../player/FailureDetails.svelte';
  import { shortenServerNamesDeep } from '../player/serverNames.ts';
  import { simplifyMessage } from '../player/simplifyMessage.ts';

  interface Props {
    lang: Lang;
    failure: Failure;
    /** Whether the search for the cause is still running. */
    searching?: boolean;
    /** Whether to show all evidence too. */
    expanded?: boolean;
    /** Opens a line in the editor. */
    ongo?: ((file: string, line: number) => void) | undefined;
    /** Called with the line that most likely caused the failure, once that line is known. */
    oncause?: (file: string, line: number) => void;
    // FailureDetails describes the remaining props.
    onmoment?: ((time: number, server: number) => void) | undefined;
    lastChangeLine?: string | undefined;
    run?: Snippet | undefined;
    footer?: Snippet;
  }
  let {
    lang,
    failure,
    searching = false,
    expanded = false,
    ongo,
    oncause,
    onmoment,
    lastChangeLine,
    run,
    footer,
  }: Props = $props();

  /** The source position that the last hint mentions, such as "raft/raft.go:12". */
  const hintPosition = $derived(
    searching ? undefined : /[\w./-]+\.go:\d+/.exec(failure.hints?.at(-1)?.en ?? '')?.[0],
  );
  /** The source position that the learner should look at first. */
  const causePosition = $derived.by(() => {
    const first = searching ? undefined : failure.cause?.lines?.[0];
    return failure.code || (first ? `${first.file}:${first.line}` : hintPosition);
  });
  $effect(() => {
    const [, file, line] = /^(.+):(\d+)$/.exec(causePosition ?? '') ?? [];
    if (file) untrack(() => oncause?.(file, Number(line)));
  });

  /** The failure as it is displayed. It omits the line of the test script, and its message uses simpler words. */
  const simplified = $derived.by(() => {
    const { test: _, message, ...rest } = shortenServerNamesDeep(failure, lang);
    return { ...rest, message: { ...message, [lang]: simplifyMessage(message[lang]) } };
  });

  /** The result pane is low, so a hint that the learner asks for may appear below its edge. */
  function revealHints(view: HTMLElement): void {
    view.addEventListener('click', ({ target }) => {
      if (!(target as Element).matches('.failure > .actions > button')) return;
      requestAnimationFrame(() =>
        [...view.querySelectorAll('.hint')].at(-1)?.scrollIntoView({ block: 'nearest' }),
      );
    });
  }
</script>

<div class:brief={!expanded} {@attach revealHints}>
  <FailureDetails
    {lang}
    failure={simplified}
    {searching}
    {ongo}
    {onmoment}
    line={hintPosition}
    {lastChangeLine}
    {run}
    {footer}
  />
</div>
