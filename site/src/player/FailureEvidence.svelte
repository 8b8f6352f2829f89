<script lang="ts">
  // Everything about a failure that its opening leaves out: the events that led to it, the goroutines of the stuck
  // nodes, stacks and output. It goes inside FailureView.
  import type { Lang } from '../base/lang.ts';
  import { findCauseRecord, findEventRecord, findRowRecord, type Moment, timelineOf } from './cause.ts';
  import type { Failure } from './decodedRun.ts';
  import FailureTimeline from './FailureTimeline.svelte';
  import { formatSeconds } from './format.ts';
  import GoroutineActivity from './GoroutineActivity.svelte';
  import KeyHistory from './KeyHistory.svelte';
  import LinkedText from './LinkedText.svelte';
  import { playerMessages } from './messages.ts';
  import type { Model } from './model.ts';
  import { reportMessages } from './reportMessages.ts';
  import TimelineEventText from './TimelineEventText.svelte';
  import ViolatingOperations from './ViolatingOperations.svelte';

  interface Props {
    lang: Lang;
    failure: Failure;
    /** Whether the search for the cause is still running. */
    searching: boolean;
    /** Opens a line of the student's code. */
    ongo: ((file: string, line: number) => void) | undefined;
    /** The run's model, or undefined if no player shows the run. */
    model: Model | undefined;
    /** The playback position in virtual ns. */
    time: number;
    /** Moves the player to just after the record with the given number. `caption` describes the chosen event. */
    onrecord: (record: number, caption?: string) => void;
  }
  let { lang, failure: f, searching, ongo, model, time, onrecord }: Props = $props();

  const texts = $derived(reportMessages(lang));
  const steps = $derived(timelineOf(f));
  const onmoment = $derived(model && ((row: Moment): void => onrecord(findRowRecord(model, f, row))));
  /** Returns the short name of a server or a client, such as S1 or C0. */
  const nodeName = (n: number): string => (f.servers && n >= f.servers ? `C${n - f.servers}` : `S${n}`);
  /**
   * The goroutine activity of the stuck nodes. It is hidden while the grader searches for the cause, because the
   * search may end up pointing to a different server.
   */
  const activity = $derived(
    (searching ? [] : (f.activity ?? []))
      .map((a) => ({ ...a, waits: (a.waits ?? []).filter((w) => !w.idle) }))
      .filter((a) => a.paths || a.waits.length > 0),
  );
  const output = $derived(
    f.prints?.map((p) => `${formatSeconds(p.time)} s  ${nodeName(p.server)}  ${p.text}`).join('\n'),
  );
</script>

<div class="evidence">
  {@render block(texts.holder, f.cause?.stack, true)}
  {#if f.keyHistory}
    <KeyHistory {lang} history={f.keyHistory} code={f.historyCode} {onmoment} {ongo} />
  {:else if f.steps && model}
    <FailureTimeline
      {lang}
      {steps}
      {time}
      ongo={(s) => {
        if (s.isCause) onrecord(findCauseRecord(model, f, s));
        else onrecord(findEventRecord(model, s), s.what[lang]);
      }}
    />
  {:else if f.steps}
    <ol>
      {#each steps as s, i (i)}
        <li><small>{formatSeconds(s.time)} s</small> <TimelineEventText {lang} step={s} /></li>
      {/each}
    </ol>
  {/if}
  {#each activity as a (a.node)}
    <GoroutineActivity
      {lang}
      activity={a}
      name={nodeName(a.node)}
      open={!f.opening.proven}
      foldsPaths={!!f.opening.code || !!f.servers}
      {ongo}
    />
  {/each}
  {#if f.history}
    <ViolatingOperations m={playerMessages(lang)} history={f.history} {model} ongo={model && onrecord} />
  {/if}

  <dl>
    {#if f.expected && !f.opening.expected}
      <dt>{texts.expected}</dt>
      <dd>{f.expected[lang]}</dd>
    {/if}
    {#if f.found && !f.opening.found && !f.history}
      <dt>{texts.found}</dt>
      <dd>{f.found[lang]}</dd>
    {/if}
    {#each f.moreEvidence ?? [] as e, i (i)}
      <dt>{texts.evidence}</dt>
      <dd><LinkedText text={e[lang]} {ongo} /></dd>
    {/each}
  </dl>

  {#if f.cause}
    {@render block(texts.printedBy(nodeName(f.cause.server)), f.cause.prints?.join('\n'), false)}
  {/if}
  {@render block(texts.stack, f.stack, f.property === 'No Panic' && !f.cause?.lines)}
  {@render block(texts.prints, output, false)}
  <p class="kind">{texts.failedAt(formatSeconds(f.time))}{f.server >= 0 ? ` · ${nodeName(f.server)}` : ''}</p>
</div>

{#snippet block(title: string, text: string | undefined, open: boolean)}
  {#if text}
    <details {open}>
      <summary>{title}</summary>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <pre tabindex="0" role="group" aria-label={title}>{text}</pre>
    </details>
  {/if}
{/snippet}

<style>
  .kind {
    margin: 0.35rem 0;
    color: var(--quiet);
    font-size: var(--s1);
  }
  ol {
    padding-inline-start: 1.4rem;
  }
  dl {
    display: grid;
    grid-template-columns: max-content 1fr;
    gap: 0 0.75rem;
    margin: 0.25rem 0;
  }
  dt {
    font-weight: 700;
  }
  dd {
    margin: 0;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  summary {
    min-block-size: 24px;
    cursor: pointer;
  }
  pre {
    overflow: auto;
    max-block-size: 16rem;
    font-size: var(--s1);
  }
</style>
