<script lang="ts">
  import type { Lang } from '../base/lang.ts';
  // Says why a check has failed, and where.
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import { simplifyMessage } from '../player/simplifyMessage.ts';
  import type { Blame } from './blame.ts';
  import type { Exercise } from './exercises.ts';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    blamed: Blame;
    exercises: Exercise[];
    /** The number of the open step, or 0 in an exam. */
    currentNumber: number;
    /** The steps to look at after a failed exam, and the one in the editor. */
    suspects: Exercise[];
    focused: Exercise | undefined;
    /** The cause may still come. */
    searching: boolean;
    /** The code was edited since. */
    stale: boolean;
    /** Opens a step's gap, perhaps at a line. */
    ongo: (exercise: Exercise, line?: number) => void;
    onwatch: (() => void) | undefined;
  }
  let { lang, blamed, exercises, currentNumber, suspects, focused, searching, stale, ongo, onwatch }: Props =
    $props();

  const t = $derived(exerciseMessages(lang));
  const { exercise, kind, failure, lines } = $derived(blamed);
  const unwritten = $derived(kind === 'unwritten');
  /** The checks can't tell a mistake in this step from one in the blamed step. */
  const alternative = $derived(
    kind === 'wrong' ? exercises.find((s) => s.number === exercise?.sameFunction) : undefined,
  );
  const blamedExercises = $derived([exercise, alternative].filter((s) => s !== undefined));
  const headline = $derived.by(() => {
    if (!exercise && suspects[0]) return t.lookAt(suspects[0].number);
    if (!exercise) return searching ? t.searching : t.fails;
    if (unwritten) return t.unwritten(exercise.number);
    if (kind === 'probable') return t.probablyIn(exercise.number);
    if (alternative) return t.mistakeInEither(exercise.number, alternative.number);
    return exercise.number === currentNumber ? t.notYet(exercise.number) : t.mistakeIn(exercise.number);
  });
  /** The message is about a prepared state, not about the cluster on the stage. */
  const fromUnitTest = $derived(kind === 'wrong' || blamed.shared);
  /** Without a line, the cause may describe code that is right. */
  const cause = $derived(lines.length > 0 ? failure.cause?.what : undefined);
  /** The lab's hints are about a whole Raft, so only an exam offers them. */
  const hints = $derived(currentNumber === 0 && !fromUnitTest && !unwritten ? (failure.hints ?? []) : []);
  let shownHintCount = $state(0);
</script>

<div
  class="card failed"
  class:wrong={!unwritten && !stale}
  aria-busy={searching}
  data-step={exercise?.number}
>
  <h2>{headline}</h2>
  {#if unwritten}
    <p>{t.writeIt(exercise!.number)}</p>
  {:else}
    <p>
      {fromUnitTest ? t.tried : ''}{simplifyMessage(failure.message[lang])}
      {cause ? simplifyMessage(cause[lang]) : ''}
    </p>
  {/if}
  {#if lines.length > 0 && !stale}
    <p class="line">
      {#each lines as { line, role } (line)}
        <button type="button" class="link" onclick={() => ongo(exercise!, line)}>{t.line(line)}</button>{role
          ? t.role(role[lang])
          : ''}{t.stop}
      {/each}
    </p>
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
  {:else if !exercise && !searching}
    <p class="rule">{currentNumber === 0 ? t.unsureInExam : t.unsure}</p>
  {/if}
  {#each hints.slice(0, shownHintCount) as hint, i (i)}
    <p class="hint" {@attach (p) => p.scrollIntoView({ block: 'nearest' })}>{simplifyMessage(hint[lang])}</p>
  {/each}
  <p class="links">
    {#if shownHintCount < hints.length}
      <button type="button" class="link" onclick={() => shownHintCount++}>{t.nextHint}</button>
    {/if}
    {#each blamedExercises.filter((s) => s.number !== currentNumber && !suspects.includes(s)) as s (s.name)}
      <a href="#{s.name}">{t.openStep(s.number, s.title)}</a>
    {/each}
    {#if onwatch}
      <button type="button" class="link" onclick={onwatch}>{t.watch}</button>
    {/if}
  </p>
</div>

<style>
  .hint {
    padding-inline-start: 0.6rem;
    border-inline-start: 3px solid var(--now);
    scroll-margin: 3rem;
  }
  [aria-pressed="true"] {
    box-shadow: 0 0 0 2px var(--ink);
  }
  .rule,
  .line,
  .links {
    font-size: var(--s1);
  }
  .links {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 1rem;
  }
  .suspects {
    gap: 0.3rem;
  }
</style>
