<script lang="ts">
  import type { Lang } from '../base/lang.ts';
  // Says why a check has failed, and where.
  import { inline } from '../lesson/inlineMarkdown.ts';
  import { plain } from '../player/simplifyMessage.ts';
  import { stepMessages } from './messages.ts';
  import type { Step } from './exercises.ts';
  import type { Blame } from './blame.ts';

  interface Props {
    lang: Lang;
    blamed: Blame;
    steps: Step[];
    /** The number of the open step, or 0 in an exam. */
    open: number;
    /** The steps to look at after a failed exam, and the one in the editor. */
    suspects: Step[];
    focused: Step | undefined;
    /** The cause may still come. */
    searching: boolean;
    /** The code was edited since. */
    old: boolean;
    /** Opens a step's gap, perhaps at a line. */
    ongo: (step: Step, line?: number) => void;
    onwatch: (() => void) | undefined;
  }
  let { lang, blamed, steps, open, suspects, focused, searching, old, ongo, onwatch }: Props = $props();

  const t = $derived(stepMessages(lang));
  const { step, kind, failure, lines } = $derived(blamed);
  const unwritten = $derived(kind === 'unwritten');
  /** The checks can't tell a mistake in this step from one in the blamed step. */
  const other = $derived(kind === 'wrong' ? steps.find((s) => s.number === step?.sameFunction) : undefined);
  const named = $derived([step, other].filter((s) => s !== undefined));
  const head = $derived.by(() => {
    if (!step && suspects[0]) return t.lookAt(suspects[0].number);
    if (!step) return searching ? t.searching : t.fails;
    if (unwritten) return t.unwritten(step.number);
    if (kind === 'probable') return t.probablyIn(step.number);
    if (other) return t.mistakeInEither(step.number, other.number);
    return step.number === open ? t.notYet(step.number) : t.mistakeIn(step.number);
  });
  /** The message is about a prepared state, not about the cluster on the stage. */
  const prepared = $derived(kind === 'wrong' || blamed.shared);
  /** Without a line, the cause may describe code that is right. */
  const cause = $derived(lines.length > 0 ? failure.cause?.what : undefined);
  /** The lab's hints are about a whole Raft, so only an exam offers them. */
  const hints = $derived(open === 0 && !prepared && !unwritten ? (failure.hints ?? []) : []);
  let hinted = $state(0);
</script>

<div class="card failed" class:wrong={!unwritten && !old} aria-busy={searching} data-step={step?.number}>
  <h2>{head}</h2>
  {#if unwritten}
    <p>{t.writeIt(step!.number)}</p>
  {:else}
    <p>{prepared ? t.tried : ''}{plain(failure.message[lang])} {cause ? plain(cause[lang]) : ''}</p>
  {/if}
  {#if lines.length > 0 && !old}
    <p class="line">
      {#each lines as { line, role } (line)}
        <button type="button" class="link" onclick={() => ongo(step!, line)}>{t.line(line)}</button>{role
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
      <p class="rule"><b>{t.ruleOf(focused.number)}</b>{@html inline(focused.rule)}</p>
    {/if}
  {:else if step && !unwritten}
    {#each named as s (s.name)}
      <p class="rule"><b>{other ? t.ruleOf(s.number) : t.rule}</b>{@html inline(s.rule)}</p>
    {/each}
  {:else if !step && !searching}
    <p class="rule">{open === 0 ? t.unsureInExam : t.unsure}</p>
  {/if}
  {#each hints.slice(0, hinted) as hint, i (i)}
    <p class="hint" {@attach (p) => p.scrollIntoView({ block: 'nearest' })}>{plain(hint[lang])}</p>
  {/each}
  <p class="links">
    {#if hinted < hints.length}
      <button type="button" class="link" onclick={() => hinted++}>{t.nextHint}</button>
    {/if}
    {#each named.filter((s) => s.number !== open && !suspects.includes(s)) as s (s.name)}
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
