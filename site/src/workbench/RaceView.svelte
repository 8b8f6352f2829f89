<script lang="ts">
  // Explains a data race in its row of ProblemList. Most of the text comes from the grader.
  import { type Lang, verbatim } from '../base/lang.ts';
  import type { Race, RacePlace } from '../grader/api.ts';
  import CodeQuote from '../player/CodeQuote.svelte';
  import SourcePlace from '../player/SourcePlace.svelte';
  import { codeMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    race: Race;
    /** Opens a line in the editor. */
    ongo: (file: string, line: number) => void;
    /** Reruns the test that exposed the race. Without it, there is no button for that. */
    onrun: ((test: string, seed: number) => void) | undefined;
  }
  let { lang, race, ongo, onrun }: Props = $props();
  const m = $derived(codeMessages(lang));
</script>

{#snippet places(label: string, list: RacePlace[] | undefined)}
  {#if list?.length}
    <p class="places">
      {label}
      {#each list as { file, line }, i (i)}
        <SourcePlace {file} {line} {ongo} />
      {/each}
    </p>
  {/if}
{/snippet}

{#each race.accesses ?? [] as a (a)}
  {const line = $derived({ ...a.at, text: a.text, ...(a.near && { note: verbatim(m.raceNear) }) })}
  <CodeQuote {lang} quote={{ title: a.what, lines: [line] }} {ongo} />
  {@render places(m.raceCallers, a.locks ? [] : a.stack.slice(1))}
{/each}
{@render places(m.raceOthers, race.others)}
<p><b>{race.advice[lang]}</b></p>
{@render places(m.raceShared, race.shared)}
<p>{m.raceMeans}</p>
{#if onrun}
  <button type="button" class="link again" onclick={() => onrun(race.test, race.seed)}>
    {m.raceAgain(race.test)}
  </button>
{/if}

<style>
  .places {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.6rem;
    align-items: baseline;
  }
</style>
