<script lang="ts">
  // Lists the data races in the learner's code, below the verdict of an exercise or a lab. The race detector starts
  // after the tests, so its result arrives later than the verdict. Most of the text comes from the grader.
  import type { Lang } from '../base/lang.ts';
  import type { RaceCheck, RacePlace } from '../grader/api.ts';
  import { codeMessages } from './messages.ts';
  import SourceLink from './SourceLink.svelte';

  interface Props {
    lang: Lang;
    /** The race detector's result, or undefined until the detector finishes. */
    check: RaceCheck | undefined;
    /** Whether to explain why race detection was skipped, if it was. By default, only races are shown. */
    verbose?: boolean;
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
    /** Reruns the test that exposed a race. If omitted, there is no button to rerun it. */
    onrun?: (test: string, seed: number) => void;
  }
  let { lang, check, verbose = false, ongo, onrun }: Props = $props();
  const m = $derived(codeMessages(lang));
</script>

{#snippet sourceLinks(label: string, list: RacePlace[] | undefined)}
  {#if list?.length}
    <p class="places">
      {label}
      {#each list as p (p)}
        <SourceLink position="{p.file}:{p.line}" {ongo} />
      {/each}
    </p>
  {/if}
{/snippet}

<div class="races" aria-live="polite" aria-busy={!check}>
  {#each check?.races ?? [] as race, i (race)}
    <details open={i === 0}>
      <summary>{m.raceOn(race.variable)}</summary>
      {#each race.accesses ?? [] as a (a)}
        <div class="access">
          <p class="places">
            <SourceLink position="{a.at.file}:{a.at.line}" {ongo} />
            {a.near ? m.raceNear : ''}
            <code>{a.text}</code>
          </p>
          <p>{a.what[lang]}</p>
          {@render sourceLinks(m.raceCallers, a.locks ? [] : a.stack.slice(1))}
        </div>
      {/each}
      {@render sourceLinks(m.raceOthers, race.others)}
      <p><b>{race.advice[lang]}</b></p>
      {@render sourceLinks(m.raceShared, race.shared)}
      {#if onrun}
        <p>
          <button type="button" class="again" onclick={() => onrun(race.test, race.seed)}>
            {m.raceAgain(race.test)}
          </button>
        </p>
      {/if}
    </details>
  {/each}
  {#if check?.races.length}
    <p>{m.raceMeans}</p>
  {/if}
  {#if verbose && check?.unchecked}
    <p>{check.unchecked[lang]}</p>
  {/if}
</div>

<style>
  .races {
    font-size: var(--s1);
    overflow-wrap: anywhere;
  }
  .races:has(details) {
    margin-block: 0.5rem;
    padding: 0.4rem 0.9rem;
    background: var(--sunk);
    border-radius: 11px;
  }
  summary {
    min-block-size: 24px;
    font-weight: 600;
    cursor: pointer;
  }
  .races p {
    margin: 0.2rem 0;
  }
  .places {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.6rem;
    align-items: baseline;
  }
  .access {
    margin-block: 0.3rem;
    padding-inline-start: 0.6rem;
    border-inline-start: 3px solid var(--line);
  }
  .races .again {
    min-block-size: 24px;
    padding: 0;
    color: inherit;
    background: none;
    border: 0;
    font: inherit;
    text-decoration: underline;
    cursor: pointer;
  }
</style>
