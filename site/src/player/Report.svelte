<script lang="ts">
  // The content of the HTML replay, the page that `grade view` writes for one run of a test. It shows the verdict, the
  // failure's details, the player, the test's source, and the commands that the test submitted.
  import { announce } from '../base/announce.ts';
  import type { Lang } from '../base/lang.ts';
  import type { DecodedRun, RunInfo } from './decodedRun.ts';
  import { formatMilliseconds, nodeName } from './describe.ts';
  import type { Model } from './model.ts';
  import Replay from './Replay.svelte';
  import { reportMessages } from './reportMessages.ts';

  interface Props {
    model: Model;
    run: DecodedRun;
    /** The grader's data about the run, such as its verdict, seed and failure. */
    info: RunInfo;
    /** The initial language. The user can switch it. */
    lang: Lang;
  }
  let { model, run, info, lang: initialLang }: Props = $props();

  // svelte-ignore state_referenced_locally
  let lang = $state(initialLang);
  const texts = $derived(reportMessages(lang));
  let time = $state(0);
  let at = $state(0);
  let player: Replay | undefined = $state();
  let copied = $state(false);

  $effect.pre(() => {
    document.documentElement.lang = lang;
  });

  const testLine = $derived(run.testLineBefore(at));
  const source = $derived(testLine ? (info.sources[testLine.file] ?? '') : '');

  const CONTEXT_LINES = 14;
  const sourceExcerpt = $derived.by(() => {
    if (!testLine || !source) return [];
    const sourceLines = source.split('\n');

    // Show the Starlark function that contains the current line. A long function is cut off at both ends.
    let from = testLine.line - 1;
    while (
      from > 0 &&
      testLine.line - 1 - from < 2 * CONTEXT_LINES &&
      !/^(def |@)/.test(sourceLines[from] ?? '')
    )
      from--;
    let to = Math.min(sourceLines.length, Math.max(testLine.line, from) + CONTEXT_LINES);
    for (let i = testLine.line; i < to; i++)
      if (/^\S/.test(sourceLines[i] ?? '')) {
        to = i;
        break;
      }
    return sourceLines.slice(from, to).map((text, i) => ({ n: from + i + 1, text }));
  });

  const MAX_PROPOSAL_ROWS = 12;
  let showAllProposals = $state(false);
  const visibleProposals = $derived.by(() => {
    if (showAllProposals) return run.proposals;
    // Only a leader accepts commands, so refusals are routine. They appear only in the full list.
    const notRefused = run.proposals.filter((a) => !a.refused);
    const i = notRefused.findIndex((a) => a.t > time);
    const end = i < 0 ? notRefused.length : Math.min(notRefused.length, i + MAX_PROPOSAL_ROWS / 3);
    return notRefused.slice(Math.max(0, end - MAX_PROPOSAL_ROWS), end);
  });

  async function copyCommand(): Promise<void> {
    try {
      await navigator.clipboard.writeText(info.again ?? '');
      copied = true;
      announce(texts.copied);
    } catch {
      // The browser may deny clipboard access to a local file. The user can still select the text.
      copied = false;
    }
  }
</script>

<div class="report">
  <header>
    <h1>
      <span class={['verdict', { bad: !info.passed }]}>{info.passed ? texts.passed : texts.failed}</span>
      {info.test}
      <small>{info.title[lang]} · {texts.seed} {info.seed}</small>
    </h1>
    <div class="langs">
      {#each ['en', 'zh'] as const as l (l)}
        <button type="button" lang={l} aria-pressed={lang === l} onclick={() => (lang = l)}>
          {l === 'en' ? 'English' : '中文'}
        </button>
      {/each}
    </div>
  </header>
  {#if info.questions}
    <section class="questions">
      <h2>{texts.questions}</h2>
      <p><i>{texts.questionsHelp}</i></p>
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

  <Replay
    bind:this={player}
    {lang}
    {model}
    failure={info.failure}
    firstRecord={info.questions?.[0]?.record}
    omitsHints={!!info.moreHints}
    bind:time
    bind:at
  />

  <div class="below">
    <details class="test">
      <summary>{texts.test}{testLine ? ` · ${testLine.file}:${testLine.line}` : ''}</summary>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <pre
        class="source"
        tabindex="0"
        role="group"
        aria-label={texts.quotedCode}
      >{#each sourceExcerpt as l (l.n)}<span class={{ now: l.n === testLine?.line }} aria-current={l.n === testLine?.line ? 'step' : undefined}><i>{String(l.n).padStart(4)}</i> {l.text}
</span>{/each}</pre>
    </details>
    {#if run.proposals.length > 0}
      <section aria-label={texts.history}>
        <h2>{texts.history}</h2>
        <div class="frame">
          <table>
            <thead>
              <tr>
                <th>ms</th>
                <th>{texts.command}</th>
                <th>{texts.asks}</th>
                <th>{texts.answer}</th>
                <th>{texts.appliedAt}</th>
              </tr>
            </thead>
            <tbody>
              {#each visibleProposals as a (a.record)}
                <tr class={{ future: a.t > time }}>
                  <td>
                    <button type="button" onclick={() => player?.goToRecord(a.record)}>
                      {formatMilliseconds(a.t)}
                    </button>
                  </td>
                  <td><code>{a.command}</code></td>
                  <td>{nodeName(model, a.node)}</td>
                  <td>
                    {a.answer
                      ? texts.accepted(a.answer.index, a.answer.term)
                      : a.refused
                        ? texts.refused
                        : texts.unanswered}
                  </td>
                  <td>
                    {#each a.applied as p (p.record)}
                      {const isMisplaced = $derived(a.answer !== null && p.index !== a.answer.index)}
                      <button
                        type="button"
                        class={{ bad: isMisplaced, future: p.t > time }}
                        onclick={() => player?.goToRecord(p.record)}
                      >
                        {nodeName(model, p.node)} {formatMilliseconds(p.t)}{p.index !== a.answer?.index
                          ? ` ${texts.otherIndex(p.index)}`
                          : ''}
                      </button>{' '}
                    {/each}
                  </td>
                </tr>
              {/each}
            </tbody>
          </table>
        </div>
        {#if run.proposals.length > visibleProposals.length || showAllProposals}
          <p>
            <label
              ><input type="checkbox" bind:checked={showAllProposals}> {texts.all} ({run.proposals
                .length})</label
            >
          </p>
        {/if}
      </section>
    {/if}
  </div>
  <footer>
    {#if info.again}
      <p>
        <b>{texts.again}</b> <code>{info.again}</code>
        <button type="button" onclick={() => void copyCommand()}>{copied ? texts.copied : texts.copy}</button>
      </p>
    {/if}
    <p>
      <small>{texts.same} <code>{info.hash}</code> · raftlab {info.grader}</small>
    </p>
  </footer>
</div>

<style>
  .report {
    line-height: 1.45;
  }
  header {
    display: flex;
    column-gap: 1rem;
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
  .test summary {
    cursor: pointer;
  }
  h2,
  .test summary {
    font-weight: 700;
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
    margin-block-end: 0.6rem;
  }
  button {
    min-block-size: 24px;
    min-inline-size: 24px;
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
  .future:not(.bad) {
    color: var(--quiet);
    font-style: italic;
  }
  footer p {
    overflow-wrap: anywhere;
  }
</style>
