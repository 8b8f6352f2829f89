<script lang="ts">
  // The card that the exercise page shows after a failed check. It names the exercise that contains the mistake,
  // describes the failure, and links to the lines involved.
  import { announceVerdict } from '../base/announce.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import { asSentence } from '../player/format.ts';
  import LogButton from '../workbench/LogButton.svelte';
  import type { LogSource } from '../workbench/runLog.ts';
  import { placeOf, spokenPlace, spokenSentences } from '../workbench/spokenVerdict.ts';
  import { type Blame, blamedCode } from './blame.ts';
  import { checkMessages } from './checkMessages.ts';
  import type { Exercise } from './exercises.ts';
  import FailureMessage from './FailureMessage.svelte';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    /** The failure, and the exercise that it is attributed to. */
    blamed: Blame;
    /** The files that were checked. */
    files: Files;
    exercises: Exercise[];
    /** The number of the open exercise, or 0 in an exam. */
    currentNumber: number;
    /** After a failed exam, the exercises that may contain the mistake, most likely first. */
    suspects: Exercise[];
    /** The exercise whose code the editor shows. */
    focused: Exercise | undefined;
    /** Whether the search for the failure's cause is still running. */
    searching: boolean;
    /** Whether the code was edited after the check. */
    stale: boolean;
    /** Opens an exercise's code in the editor, optionally at a given line. */
    ongo: (exercise: Exercise, line?: number) => void;
    /** Opens a line outside the blamed exercise. */
    onsource: (file: string, line: number) => void;
    /** Shows the failed run in the cluster pane. Undefined if there is no run to show. */
    onwatch: (() => void) | undefined;
    log: LogSource;
  }
  let {
    lang,
    blamed,
    files,
    exercises,
    currentNumber,
    suspects,
    focused,
    searching,
    stale,
    ongo,
    onsource,
    onwatch,
    log,
  }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  const { exercise, kind } = $derived(blamed);
  const unwritten = $derived(kind === 'unwritten');
  /**
   * A second exercise whose code is in the same function as the blamed exercise's code, if any. The tests can't tell
   * which of the two exercises is wrong.
   */
  const alternative = $derived(
    kind === 'wrong' ? exercises.find((s) => s.number === exercise?.sameFunction) : undefined,
  );
  const blamedExercises = $derived([exercise, alternative].filter((s) => s !== undefined));
  const headline = $derived.by(() => {
    if (blamed.provisional && !unwritten) return checkMessages(lang).ownTestFails(currentNumber);
    if (!exercise && suspects[0]) return t.lookAt(suspects[0].number);
    if (!exercise) return searching ? t.searching : t.fails;
    if (unwritten) return t.unwritten(exercise.number);
    if (kind === 'probable') return t.probablyIn(exercise.number);
    if (alternative) return t.mistakeInEither(exercise.number, alternative.number);
    return exercise.number === currentNumber ? t.notYet(exercise.number) : t.mistakeIn(exercise.number);
  });
  /** Whether the failure comes from a unit test of a single function, rather than from a running cluster. */
  const fromUnitTest = $derived(kind === 'wrong' || blamed.shared);
  /** The failure's hints assume a complete Raft, so they are offered only in exams. */
  const offersHints = $derived(currentNumber === 0 && !fromUnitTest);

  /**
   * The number of the exercise that the spoken verdict was about. Each check gets a new card, which refines its verdict
   * several times. That is news only if it points to another exercise.
   */
  let spokenNumber: number | undefined;
  $effect(() => {
    const number = blamed.provisional ? currentNumber : (exercise?.number ?? currentNumber);
    if (searching || number === spokenNumber) return;

    spokenNumber = number;
    announceVerdict(spokenSentences(lang, headline, ...spokenDetails()));
  });

  function spokenDetails(): string[] {
    if (unwritten) return [t.writeIt(exercise!.number)];
    const place = placeOf({ code: blamedCode(blamed, files) });
    return [asSentence(blamed.failure.message[lang]), spokenPlace(lang, place)];
  }

  function goToLine(file: string, line: number): void {
    if (exercise && blamed.lines.length > 0) ongo(exercise, line);
    else onsource(file, line);
  }
</script>

<div
  class={['card failed', { wrong: !unwritten && !stale }]}
  aria-busy={searching}
  data-step={exercise?.number}
>
  <h2>{headline}</h2>
  {#if unwritten}
    <p>{t.writeIt(exercise!.number)}</p>
  {:else}
    <FailureMessage {lang} {blamed} {files} {offersHints} ongo={stale ? undefined : goToLine} />
  {/if}
  {#if suspects.length > 0}
    <p class="rule">{t.suspects(suspects.length)}</p>
    <p class="links help suspects">
      {#each suspects as s (s.name)}
        <button type="button" class="btn" aria-pressed={s === focused} onclick={() => ongo(s)}>
          {s.number}. {s.title}
        </button>
      {/each}
    </p>
    {#if focused}
      <p class="rule"><b>{t.ruleOf(focused.number)}</b>{@html renderInlineMarkdown(focused.rule)}</p>
    {/if}
  {:else if exercise && !unwritten}
    {#each blamedExercises as s (s.name)}
      <p class="rule">
        <b>{alternative ? t.ruleOf(s.number) : t.rule}</b>{@html renderInlineMarkdown(s.rule)}
      </p>
    {/each}
  {:else if !exercise && !searching && !blamed.provisional}
    <p class="rule">{currentNumber === 0 ? t.unsureInExam : t.unsure}</p>
  {/if}
  <div class="links last">
    {#each blamedExercises.filter((s) => s.number !== currentNumber && !suspects.includes(s)) as s (s.name)}
      <a href="#{s.name}">{t.openStep(s.number, s.title)}</a>
    {/each}
    {#if onwatch}
      <button type="button" class="link" onclick={onwatch}>{t.watch}</button>
    {/if}
    {#if !unwritten}
      <LogButton {lang} source={log} looksLikeLink />
    {/if}
  </div>
</div>

<style>
  [aria-pressed="true"] {
    box-shadow: 0 0 0 2px var(--ink);
  }
  .rule,
  .links {
    font-size: var(--s1);
  }
  .links {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 1rem;
  }
  .last {
    margin-block: 0.3rem 0.5rem;
  }
  .suspects {
    gap: 0.3rem;
  }
</style>
