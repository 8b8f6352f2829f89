<script lang="ts">
  // The summary that the exercise page shows after a passed exam: the kinds of faults that the learner's Raft
  // survived, and the numbers of tests, runs and RPCs.
  import type { Lang } from '../base/lang.ts';
  import type { Result } from '../grader/api.ts';
  import { exerciseMessages } from './messages.ts';

  let { lang, result }: { lang: Lang; result: Result } = $props();

  const t = $derived(exerciseMessages(lang));
  const tests = $derived(result.parts.flatMap((p) => p.tests));
  const runs = $derived(tests.flatMap((test) => test.runs));
  const figures = $derived([
    [t.tests, tests.length],
    [t.runs, runs.length],
    [t.requests, runs.reduce((n, run) => n + run.rpcs, 0)],
  ] as const);
</script>

<p>{t.survived}</p>
<ul>
  {#each result.parts as part (part.name)}
    <li>{t.ordeals[part.name]}</li>
  {/each}
</ul>
<p class="figures">
  {#each figures as [name, n] (name)}
    <span><b>{n.toLocaleString(lang)}</b> {name}</span>
  {/each}
</p>

<style>
  ul {
    padding-inline-start: 1.2rem;
  }
  .figures {
    display: flex;
    flex-wrap: wrap;
    gap: 0 1.4rem;
  }
  b {
    font-size: var(--s4);
  }
</style>
