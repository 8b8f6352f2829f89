<script lang="ts">
  import type { Lang } from '../base/lang.ts';
  // Says why a check has failed, and where.
  import { inline } from '../lesson/inline.ts';
  import { stepMessages } from './messages.ts';
  import type { Step } from './steps.ts';
  import { type Blame, plain } from './verdict.ts';

  interface Props {
    lang: Lang;
    blamed: Blame;
    steps: Step[];
    /** The number of the open step, or 0 in an exam. */
    open: number;
    /** The cause may still come. */
    searching: boolean;
    /** The code was edited since. */
    old: boolean;
    /** Opens the blamed step's gap, perhaps at a line. */
    ongo: (line?: number) => void;
    onwatch: (() => void) | undefined;
  }
  let { lang, blamed, steps, open, searching, old, ongo, onwatch }: Props = $props();

  const t = $derived(stepMessages(lang));
  const { step, kind, failure, lines } = $derived(blamed);
  const unwritten = $derived(kind === 'unwritten');
  /** The checks can't tell a mistake in this step from one in the blamed step. */
  const other = $derived(kind === 'wrong' ? steps.find((s) => s.number === step?.sameFunction) : undefined);
  const suspects = $derived([step, other].filter((s) => s !== undefined));
  const head = $derived.by(() => {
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
</script>

<div class="failed" class:unwritten class:old aria-busy={searching} data-step={step?.number}>
  <h2>{head}</h2>
  {#if unwritten}
    <p>{t.writeIt(step!.number)}</p>
  {:else}
    <p>{prepared ? t.tried : ''}{plain(failure.message[lang])} {cause ? plain(cause[lang]) : ''}</p>
  {/if}
  {#if lines.length > 0 && !old}
    <p class="line">
      {#each lines as { line, role } (line)}
        <button type="button" class="link" onclick={() => ongo(line)}>{t.line(line)}</button>{role
          ? t.role(role[lang])
          : ''}{t.stop}
      {/each}
      {t.leadsTo}
    </p>
  {/if}
  {#if step && !unwritten}
    {#each suspects as s (s.name)}
      <p class="rule"><b>{other ? t.ruleOf(s.number) : t.rule}</b>{@html inline(s.rule)}</p>
    {/each}
  {:else if !step && !searching}
    <p class="rule">{t.unsure}</p>
  {/if}
  <p class="links">
    {#each suspects.filter((s) => s.number !== open) as s (s.name)}
      <a href="#{s.name}">{t.openStep(s.number, s.title)}</a>
    {/each}
    {#if onwatch}
      <button type="button" class="link" onclick={onwatch}>{t.watch}</button>
    {/if}
  </p>
</div>

<style>
  .failed {
    padding: 0.6rem 0.9rem;
    background: var(--broken-soft);
    border-radius: 11px;
  }
  h2 {
    margin: 0;
    color: var(--broken);
    font-size: var(--s3);
    line-height: 1.3;
  }
  .unwritten,
  .old {
    background: var(--sunk);
  }
  :is(.unwritten, .old) h2 {
    color: var(--ink);
  }
  p {
    margin: 0.3rem 0 0;
    overflow-wrap: anywhere;
  }
  .rule,
  .line,
  .links {
    font-size: var(--s1);
  }
  .links {
    display: flex;
    flex-wrap: wrap;
    gap: 0 1rem;
  }
</style>
