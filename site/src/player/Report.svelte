<script lang="ts">
  import type { Lang } from '../base/lang.ts';
  import { locateCause } from './cause.ts';
  import type { DecodedRun, RunInfo } from './decodedRun.ts';
  // One run of a test on a student's servers: the verdict, the player, and what
  // the servers saved and printed, the test's source, the clients' history.
  import { formatMilliseconds, nodeName } from './describe.ts';
  import FailureDetails from './FailureDetails.svelte';
  import FailureTimeline from './FailureTimeline.svelte';
  import { playerMessages } from './messages.ts';
  import type { Model } from './model.ts';
  import { reportMessages } from './reportMessages.ts';
  import StudentPlayer from './StudentPlayer.svelte';
  import ViolatingOperations from './ViolatingOperations.svelte';
  import { Variables } from './variables.ts';
  import type { PanelTab } from './view.ts';

  interface Props {
    model: Model;
    run: DecodedRun;
    info: RunInfo;
    lang: Lang;
  }
  let { model, run, info, lang: first }: Props = $props();

  // svelte-ignore state_referenced_locally
  let lang = $state(first);
  const w = $derived(reportMessages(lang));
  const m = $derived(playerMessages(lang));
  // svelte-ignore state_referenced_locally
  const broken = model.marks.find((k) => k.kind === 'broken');
  const failure = $derived(info.failure);
  // svelte-ignore state_referenced_locally
  const asked = info.questions?.[0];
  // svelte-ignore state_referenced_locally
  const cause = failure && locateCause(model, failure);
  let time = $state(asked?.time ?? cause?.time ?? broken?.t ?? 0);
  let at = $state((asked?.record ?? cause?.record ?? broken?.at ?? -1) + 1);
  // svelte-ignore state_referenced_locally
  let view = $state<PanelTab>(asked ? 'logs' : failure?.history ? 'clients' : 'events');
  // svelte-ignore state_referenced_locally
  let selected = $state(cause?.server ?? failure?.server ?? -1);
  let player: StudentPlayer | undefined = $state();
  let copied = $state(false);
  const variables = $derived(info.variables && new Variables(info.variables));

  $effect.pre(() => {
    model.failedAt = failure?.time;
    model.failureMessage = failure?.message[lang] ?? '';
    document.documentElement.lang = lang;
  });

  const here = $derived(run.testLineBefore(at));
  const source = $derived(here ? (info.sources[here.file] ?? '') : '');
  const AROUND = 14;
  const lines = $derived.by(() => {
    if (!here || !source) return [];
    const all = source.split('\n');
    // The function that the line is in: from its def, or as much as fits.
    let from = here.line - 1;
    while (from > 0 && here.line - 1 - from < 2 * AROUND && !/^(def |@)/.test(all[from] ?? '')) from--;
    let to = Math.min(all.length, Math.max(here.line, from) + AROUND);
    for (let i = here.line; i < to; i++)
      if (/^\S/.test(all[i] ?? '')) {
        to = i;
        break;
      }
    return all.slice(from, to).map((text, i) => ({ n: from + i + 1, text }));
  });

  const ROWS = 12;
  let all = $state(false);
  const history = $derived.by(() => {
    if (all) return run.proposals;
    // Only a leader takes a command: those that were refused are for the whole list.
    const taken = run.proposals.filter((a) => !a.refused);
    const i = taken.findIndex((a) => a.t > time);
    const end = i < 0 ? taken.length : Math.min(taken.length, i + ROWS / 3);
    return taken.slice(Math.max(0, end - ROWS), end);
  });

  async function copy(): Promise<void> {
    try {
      await navigator.clipboard.writeText(info.again ?? '');
      copied = true;
    } catch {
      copied = false; // a page from disk may not be allowed to: the text can be selected
    }
  }
</script>

<div class="report">
  <header>
    <h1>
      <span class:bad={!info.passed} class="verdict">{info.passed ? w.passed : w.failed}</span>
      {info.test}
      <small>{info.title[lang]} · {w.seed} {info.seed}</small>
    </h1>
    <div class="langs">
      {#each ['en', 'zh'] as const as l (l)}
        <button type="button" aria-pressed={lang === l} onclick={() => (lang = l)}>
          {l === 'en' ? 'English' : '中文'}
        </button>
      {/each}
    </div>
  </header>
  {#if info.questions}
    <section class="questions">
      <h2>{w.questions}</h2>
      <p><i>{w.questionsHelp}</i></p>
      <ol class="chain">
        {#each info.questions as q (q.record)}
          <li>
            <button type="button" onclick={() => player?.goToRecord(q.record)}>
              {formatMilliseconds(q.time)} ms
            </button>
            <details>
              <summary>{q.ask[lang]}</summary>
              {#each q.answer as a, i (i)}
                <p>{a[lang]}</p>
              {/each}
            </details>
          </li>
        {/each}
      </ol>
    </section>
  {/if}

  {#if failure}
    <FailureDetails
      {lang}
      {failure}
      run={play}
      timeline={failure.steps ? story : undefined}
      {footer}
      onmoment={(t, server) => player?.goToRecord(model.findRecordAt(t, server))}
    />
  {:else}
    {@render play()}
  {/if}

  <div class="below">
    <section aria-label={w.test}>
      <h2>{w.test}{here ? ` · ${here.file}:${here.line}` : ''}</h2>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <pre
        class="source"
        tabindex="0"
      >{#each lines as l (l.n)}<span class:now={l.n === here?.line}><i>{String(l.n).padStart(4)}</i> {l.text}
</span>{/each}</pre>
    </section>
    {#if run.proposals.length > 0 || model.history.length === 0}
      <section aria-label={w.history}>
        <h2>{w.history}</h2>
        {#if run.proposals.length === 0}
          <p>{w.noHistory}</p>
        {:else}
          <div class="frame">
            <table>
              <thead>
                <tr>
                  <th>ms</th>
                  <th>{w.command}</th>
                  <th>{w.asks}</th>
                  <th>{w.answer}</th>
                  <th>{w.appliedAt}</th>
                </tr>
              </thead>
              <tbody>
                {#each history as a (a.record)}
                  <tr class:future={a.t > time}>
                    <td>
                      <button type="button" onclick={() => player?.goToRecord(a.record)}>
                        {formatMilliseconds(a.t)}
                      </button>
                    </td>
                    <td><code>{a.command}</code></td>
                    <td>{nodeName(model, a.node)}</td>
                    <td>
                      {a.answer
                        ? w.accepted(a.answer.index, a.answer.term)
                        : a.refused
                          ? w.refused
                          : w.unanswered}
                    </td>
                    <td>
                      {#each a.applied as p (p.record)}
                        <button
                          type="button"
                          class:bad={p.index !== a.answer?.index}
                          class:future={p.t > time}
                          onclick={() => player?.goToRecord(p.record)}
                        >
                          {nodeName(model, p.node)} {formatMilliseconds(p.t)}{p.index !== a.answer?.index
                            ? ` ${w.otherIndex(p.index)}`
                            : ''}
                        </button>{' '}
                      {/each}
                    </td>
                  </tr>
                {/each}
              </tbody>
            </table>
          </div>
          {#if run.proposals.length > history.length || all}
            <p>
              <label><input type="checkbox" bind:checked={all}> {w.all} ({run.proposals.length})</label>
            </p>
          {/if}
        {/if}
      </section>
    {/if}
  </div>
  <footer>
    {#if info.again}
      <p>
        <b>{w.again}</b> <code>{info.again}</code>
        <button type="button" onclick={() => void copy()}>{copied ? w.copied : w.copy}</button>
      </p>
    {/if}
    <p>
      <small>{w.same} <code>{info.hash}</code> · raftlab {info.grader}</small>
    </p>
  </footer>
</div>

{#snippet play()}
  <StudentPlayer
    bind:this={player}
    {model}
    {run}
    {variables}
    {lang}
    bind:time
    bind:at
    bind:view
    bind:selected
  />
  {#if failure?.history}
    <ViolatingOperations
      {m}
      history={failure.history}
      {model}
      ongo={(record) => player?.goToRecord(record)}
    />
  {/if}
{/snippet}

{#snippet story()}
  <FailureTimeline
    {lang}
    steps={failure!.steps!}
    {time}
    ongo={(s) => player?.goToRecord(model.findRecordAt(s.time, s.server))}
  />
{/snippet}

{#snippet footer()}
  {#if info.moreHints}
    <p><i>{w.moreHints((failure?.hints?.length ?? 0) + 1)}</i></p>
  {/if}
{/snippet}

<style>
  .report {
    line-height: 1.45;
  }
  header {
    display: flex;
    gap: 1rem;
    justify-content: space-between;
    align-items: start;
    flex-wrap: wrap;
  }
  h1 {
    font-size: 1.25rem;
    margin: 0 0 0.6rem;
    overflow-wrap: anywhere;
  }
  h1 small {
    display: block;
    font-weight: 400;
    font-size: 0.9rem;
    color: var(--quiet);
  }
  h2 {
    font-size: 1rem;
    margin: 0.8rem 0 0.4rem;
  }
  .verdict {
    border: 2px solid currentcolor;
    border-radius: 4px;
    padding: 0 0.35rem;
    font-size: 0.95rem;
  }
  .bad,
  .verdict.bad {
    color: var(--broken);
  }
  .langs {
    display: flex;
    gap: 0.25rem;
  }
  button,
  .report :global(.actions button) {
    font: inherit;
    font-size: 0.85rem;
    color: inherit;
    background: var(--sunk);
    border: 1px solid var(--line);
    border-radius: 5px;
    padding: 0.2rem 0.5rem;
    cursor: pointer;
  }
  .langs button[aria-pressed="true"] {
    border-color: var(--ink);
    font-weight: 600;
  }
  i {
    font-style: normal;
    color: var(--quiet);
  }
  .chain {
    list-style: none;
    padding: 0;
    margin: 0.2rem 0;
    display: grid;
    grid-template-columns: max-content minmax(0, 1fr);
    gap: 0.15rem 0.7rem;
  }
  .chain li {
    display: contents;
  }
  .chain button {
    text-align: end;
    padding: 0 0.4rem;
    align-self: start;
    font-variant-numeric: tabular-nums;
  }
  .questions {
    margin-bottom: 1rem;
  }
  .questions .chain {
    gap: 0.5rem 0.7rem;
  }
  .questions p {
    margin: 0.2rem 0;
    overflow-wrap: anywhere;
  }
  .below {
    display: grid;
    gap: 0 1.2rem;
    grid-template-columns: minmax(0, 1fr);
  }
  @media (min-width: 60rem) {
    .below {
      grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    }
  }
  pre {
    background: var(--sunk);
    border-radius: 6px;
    padding: 0.5rem;
    overflow-x: auto;
    font-size: 0.8rem;
    margin: 0.2rem 0;
  }
  .source span {
    display: block;
  }
  .source .now {
    background: var(--now);
    color: var(--on-now);
    border-radius: 3px;
  }
  .source .now i {
    color: inherit;
  }
  .frame {
    overflow-x: auto;
  }
  table {
    border-collapse: collapse;
    font-size: 0.85rem;
    width: 100%;
  }
  th,
  td {
    text-align: start;
    padding: 0.15rem 0.5rem 0.15rem 0;
    border-bottom: 1px solid var(--line);
    vertical-align: top;
  }
  td button {
    padding: 0 0.3rem;
  }
  .future {
    opacity: 0.5;
  }
  footer p {
    overflow-wrap: anywhere;
  }
</style>
