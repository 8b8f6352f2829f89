<script lang="ts">
  import { untrack } from 'svelte';
  // What a grading has come to so far: the verdict, a cell for each test, and the failure
  // that is looked at.
  import type { Lang } from '../base/lang.ts';
  import type { Outcome, RaceCheck, Review, Run, TestResult, Text } from '../grader/api.ts';
  import type { Director } from '../stage/director.svelte.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import Races from '../workbench/Races.svelte';
  import type { EarlyCause, Verdict } from '../workbench/studio.ts';
  import Advice from './Advice.svelte';
  import Change from './Change.svelte';
  import Failure from './Failure.svelte';

  interface Props {
    lang: Lang;
    runs: Run[];
    outcomes: (Outcome | undefined)[];
    traces: Map<number, Uint8Array>;
    verdict: Verdict | undefined;
    earlyCause: EarlyCause | undefined;
    /** What the lab's checks suspect in this code. */
    warnings: number;
    races: RaceCheck | undefined;
    titles: Map<string, Text>;
    ongo: (file: string, line: number) => void;
    onrun: (test: string, seed: number) => void;
    director: Director | undefined;
    onmoment: (record: number) => void;
  }
  let {
    lang,
    runs,
    outcomes,
    traces,
    verdict,
    earlyCause,
    warnings,
    races,
    titles,
    ongo,
    onrun,
    director,
    onmoment,
  }: Props = $props();
  const m = $derived(codeMessages(lang));

  interface Row {
    name: string;
    title: string;
    total: number;
    done: number;
    first: number; // index of its first run
    failed: number; // index of the first failing run, or -1
    result: TestResult | undefined;
  }
  const rows = $derived.by(() => {
    const list: Row[] = [];
    const byName = new Map<string, Row>();
    runs.forEach((r, i) => {
      const name = `${r.part}/${r.test}`;
      let row = byName.get(name);
      if (!row) {
        const result = verdict?.result.parts
          .find((p) => p.name === r.part)
          ?.tests.find((t) => t.name === r.test);
        row = {
          name,
          title: titles.get(name)?.[lang] ?? '',
          total: 0,
          done: 0,
          first: i,
          failed: -1,
          result,
        };
        byName.set(name, row);
        list.push(row);
      }
      row.total++;
      const o = outcomes[i];
      if (o) row.done++;
      if (o && o.run.status !== 'passed' && row.failed < 0) row.failed = i;
    });
    return list;
  });
  const statusOf = (r: Row): 'passed' | 'failed' | 'running' =>
    r.failed >= 0 ? 'failed' : r.done === r.total ? 'passed' : 'running';
  const passed = $derived(rows.filter((r) => statusOf(r) === 'passed').length);
  /** The run whose cause is looked for while the tests go on: the first one to fail for certain. */
  let early = $state(-1);
  $effect(() => {
    if (!earlyCause) early = -1;
    else if (early < 0) early = outcomes.findIndex((o) => o?.failure && !o.failure.unfinished);
  });
  /** The test that is shown: the one chosen, or the first that failed, because labs begin with simple tests. */
  let chosen = $state('');
  const shown = $derived(
    rows.find((r) => r.name === chosen) ??
      rows.find((r) => !verdict && r.first <= early && early < r.first + r.total) ??
      rows.find((r) => r.failed >= 0) ??
      (rows.length === 1 ? rows[0] : undefined),
  );
  let listed = $state(false);

  function watch(): void {
    if (!verdict) return;
    listed = !failure;
    const index = shown && (shown.failed < 0 ? shown.first : shown.failed);
    if (index === undefined) void director?.leaveTest();
    else void director?.watch(verdict, { name: shown!.name, index, outcome: verdict.outcomes[index]! });
  }
  $effect(() => {
    void director;
    if (verdict) untrack(watch);
  });
  const failure = $derived(shown && outcomes[shown.failed]?.failure);
  /** Comes some time after the verdict. */
  let reviewed = $state.raw<{ verdict: Verdict; review: Review | undefined }>();
  $effect(() => {
    const of = verdict;
    void of?.review().then((review) => (reviewed = { verdict: of, review }));
  });
  const review = $derived(reviewed?.verdict === verdict ? reviewed?.review : undefined);

  const SIGNS = { passed: '✓', failed: '✕', running: '' };
  const number = (n: number): string => String(Math.round(n * 100) / 100);
  const seconds = (ms: number): string => (ms / 1000).toFixed(1);
</script>

{#if verdict}
  {@const { result, time } = verdict}
  <p class="verdict" data-status={result.status}>
    <strong
      >{result.status === 'passed' ? m.passed : m.failed}{warnings > 0
        ? m.comma + m.warnings(warnings)
        : ''}</strong
    >
    {#if result.max > 0}
      {m.points(number(result.points), number(result.max))}
    {/if}
    {#if result.raft === 'reference'}
      <span>{m.onCore}</span>
    {/if}
    <small>{m.took(seconds(time.total), seconds(time.compile), seconds(time.run + time.prepare))}</small>
  </p>
  <Change change={review?.change} busy={reviewed?.verdict !== verdict} {ongo} />
{/if}
{#if !failure}
  {@render advised()}
{/if}
<details bind:open={listed}>
  <summary>
    <span class="cells" class:many={rows.length > 20} aria-hidden="true">
      {#each rows as row (row.name)}
        <span class={statusOf(row)} class:shown={row === shown}>{SIGNS[statusOf(row)]}</span>
      {/each}
    </span>
    {m.testsPass(passed, rows.length)}
  </summary>
  <ul>
    {#each rows as row (row.name)}
      {@const status = statusOf(row)}
      <li data-test={row.name} data-status={status}>
        <span class="mark {status}">
          {status === 'failed'
            ? m.testFailed
            : status === 'passed'
              ? m.testPassed
              : `${row.done}/${row.total}`}
        </span>
        {#if status !== 'running'}
          <button
            title={m.watchTest}
            aria-pressed={row === shown}
            onclick={() => {
              chosen = row.name;
              watch();
            }}
          >
            {row.name}
          </button>
        {:else}
          <code>{row.name}</code>
        {/if}
        <span class="title">{row.title}</span>
        {#if row.result?.max}
          <span>{m.pointsPart(number(row.result.points), number(row.result.max))}</span>
        {/if}
      </li>
    {/each}
  </ul>
</details>
{#if shown && failure}
  {#key failure}
    <Failure
      {lang}
      name={shown.name}
      seeded={titles.has(shown.name)}
      {failure}
      withCause={(verdict?.withCause ?? earlyCause)?.(shown.failed)}
      trace={verdict && traces.get(shown.failed)}
      {ongo}
      {onrun}
      {director}
      {onmoment}
      onwatch={watch}
    />
  {/key}
  {@render advised()}
{/if}

{#snippet advised()}
  {#if verdict}
    <Races {lang} check={races} {ongo} {onrun} />
    <Advice {lang} result={review?.result ?? verdict.result} {ongo} />
  {/if}
{/snippet}

<style>
  .verdict {
    margin: 0;
  }
  .verdict strong {
    font-size: var(--s3);
  }
  .verdict[data-status="failed"] strong,
  .mark.failed {
    color: var(--broken);
  }
  .verdict small {
    color: var(--quiet);
  }
  summary {
    cursor: pointer;
    font-size: var(--s1);
  }
  .cells {
    margin-inline-end: 0.4rem;
  }
  .cells span {
    display: inline-block;
    inline-size: 16px;
    margin-inline-end: 3px;
    vertical-align: middle;
    block-size: 16px;
    color: var(--on-ink);
    background: var(--ink);
    border: 1px solid var(--ink);
    border-radius: 3px;
    font-size: 11px;
    line-height: 14px;
    text-align: center;
  }
  .many span {
    inline-size: 4px;
    margin-inline-end: 1px;
    font-size: 0;
  }
  .cells .running {
    background: none;
    border-color: var(--edge);
  }
  .cells .failed {
    color: var(--page);
    background: var(--broken);
    border-color: var(--broken);
  }
  .cells .shown {
    outline: 2px solid var(--ink);
    outline-offset: 1px;
  }
  ul {
    margin: 0.4rem 0;
    padding: 0;
    list-style: none;
    font-size: var(--s1);
  }
  li {
    display: flex;
    gap: 0.75rem;
    align-items: baseline;
    margin: 0;
    padding: 0.15rem 0;
    border-block-start: 1px solid var(--line);
  }
  .mark {
    min-inline-size: 2.5rem;
    font-weight: 650;
  }
  button {
    padding: 0;
    color: inherit;
    background: none;
    border: 0;
    font-family: var(--mono);
    font-size: inherit;
    text-align: start;
    text-decoration: underline;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  .title {
    flex: 1;
    min-inline-size: 0;
    overflow: hidden;
    color: var(--quiet);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
