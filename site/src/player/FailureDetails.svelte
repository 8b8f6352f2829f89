<script lang="ts">
  // Explains why a run failed: the message, the diagnosed cause, hints, the run itself, further evidence, and the
  // violated property. The HTML replay and the coding pages use it.
  import type { Snippet } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Failure } from './decodedRun.ts';
  import GoroutineActivity from './GoroutineActivity.svelte';
  import KeyHistory from './KeyHistory.svelte';
  import { playerMessages } from './messages.ts';
  import { reportMessages } from './reportMessages.ts';
  import TimelineEventText from './TimelineEventText.svelte';
  import ViolatingOperations from './ViolatingOperations.svelte';

  interface Props {
    lang: Lang;
    failure: Failure;
    /** Renders the run in a player. If this prop is absent, the events that led to the failure appear as a list. */
    run?: Snippet | undefined;
    /** Renders the events that led to the failure. Omit this prop if the snippet `run` already shows the events. */
    timeline?: Snippet | undefined;
    /** Shown last, after the name of the violated property. */
    footer?: Snippet | undefined;
    /** Opens a line of the student's code. */
    ongo?: ((file: string, line: number) => void) | undefined;
    /** Moves the player to a server's event at the given time, in ns. */
    onmoment?: ((time: number, server: number) => void) | undefined;
    /** Whether the search for the cause is still running. */
    searching?: boolean;
    /** Whether the flag --hints would add hints to this failure. */
    omitsHints?: boolean;
    /** A source position such as "raft/raft.go:12". It is shown if the failure itself contains no position. */
    line?: string | undefined;
    /** The source position of the last change to a variable. It is shown only if no other position is known. */
    lastChangeLine?: string | undefined;
  }
  let {
    lang,
    failure: f,
    run,
    timeline,
    footer,
    ongo,
    onmoment,
    searching = false,
    omitsHints = false,
    line,
    lastChangeLine,
  }: Props = $props();

  const texts = $derived(reportMessages(lang));
  const m = $derived(playerMessages(lang));
  const hints = $derived(f.hints ?? []);
  /**
   * The number of visible hints. If the run failed because code is still missing, the first hint is visible from the
   * start. That hint only names the code to write next, so it gives nothing away.
   */
  // svelte-ignore state_referenced_locally
  let revealedHints = $state(f.unfinished ? 1 : 0);

  const formatSeconds = (ns: number): string => (ns / 1e9).toFixed(3);
  /** Returns the short name of a server or a client, such as S1 or C0. */
  const nodeName = (n: number): string => (f.servers && n >= f.servers ? `C${n - f.servers}` : `S${n}`);
  /** The source position to link to, such as "raft/raft.go:12". Undefined if the cause lists source lines itself. */
  const sourcePosition = $derived(f.cause?.lines ? undefined : f.code || line || lastChangeLine);
  /**
   * The goroutine activity of the stuck nodes. It is hidden while the grader searches for the cause, because the
   * search may end up pointing to a different server.
   */
  const activity = $derived(
    (searching ? [] : (f.activity ?? []))
      .map((a) => ({ ...a, waits: (a.waits ?? []).filter((w) => !w.idle) }))
      .filter((a) => a.paths || a.waits.length > 0),
  );
  /** The section of the Raft paper. The paper doesn't help with a panic or a deadlock, or with a single server. */
  const section = $derived(f.kind === 'fault' || f.servers === 1 ? '' : f.section);
  const fileAndLine = $derived(/^(.+):(\d+)$/.exec(sourcePosition ?? ''));
  /** The sentence of the marked row in a key's history. It comes first, unless the cause has its own sentence. */
  const contradiction = $derived(
    f.cause?.what ? undefined : f.keyHistory?.rows.find((row) => row.mark)?.mark,
  );
</script>

<div class="failure" aria-busy={searching}>
  <h2>{f.message[lang]}</h2>
  {#if contradiction}
    <p><strong>{f.keyHistory?.heading?.[lang]}</strong> {contradiction[lang]}</p>
  {/if}
  <!-- While the grader is searching, hide a cause without source lines. The search may find a better cause. -->
  {#if f.cause && (f.cause.lines || !searching)}
    {@const { title, time, server, what, lines = [] } = f.cause}
    <div class="cause">
      <p>
        <strong>{title[lang]}</strong>
        {#if onmoment}
          <button type="button" class="link" title={texts.showMoment} onclick={() => onmoment(time, server)}>
            {formatSeconds(time)} s
          </button>
        {:else}
          <code>{formatSeconds(time)} s</code>
        {/if}
        {what?.[lang]}
      </p>
      {#each lines as l (l)}
        <p class="line" class:short={ongo} title={[l.text, l.role[lang]].filter(Boolean).join(' // ')}>
          {@render sourceLink(l.file, l.line)}
          <code>{l.text}</code>
          <span class="quiet">{l.role[lang]}</span>
        </p>
      {/each}
      {#each f.cause.others ?? [] as other (other)}
        {#each other.lines?.slice(0, 1) ?? [] as l (l)}
          <p class="line" title={other.what?.[lang]}>{texts.sameStep} {@render sourceLink(l.file, l.line)}</p>
        {/each}
      {/each}
    </div>
  {/if}
  {#if f.cause?.stack}
    <details open>
      <summary>{texts.holder}</summary>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <pre tabindex="0">{f.cause.stack}</pre>
    </details>
  {/if}
  {#each hints.slice(0, revealedHints) as h, i (i)}
    <p class="hint">
      <strong>{texts.hint(i + 1)}.</strong>
      {h[lang]}
      {#if omitsHints && i === hints.length - 1}
        <span class="quiet">{texts.moreHints(i + 2)}</span>
      {/if}
    </p>
  {/each}
  <p class="actions">
    {#if fileAndLine}
      <span>
        {f.code || line ? texts.code : texts.lastRan}:
        {@render sourceLink(fileAndLine[1]!, Number(fileAndLine[2]))}
      </span>
    {/if}
    {#if revealedHints < hints.length}
      <button type="button" onclick={() => revealedHints++}>{texts.nextHint}</button>
    {/if}
    {#if searching}
      <small class="quiet">{texts.searching}</small>
    {/if}
  </p>
  {#if f.conclusion && !f.cause?.what}
    <p>{f.conclusion[lang]}</p>
  {/if}
  <div class="evidence">
    {#if f.keyHistory || timeline || activity.length > 0}
      <div class="columns">
        {#if f.keyHistory}
          <KeyHistory {lang} history={f.keyHistory} explainsMark={!contradiction} {onmoment} {sourceLink} />
        {:else if timeline}
          <div>{@render timeline()}</div>
        {/if}
        {#each activity as a (a.node)}
          <GoroutineActivity
            {lang}
            activity={a}
            name={nodeName(a.node)}
            open={f.cause?.kind !== 'wrong'}
            {sourceLink}
          />
        {/each}
      </div>
    {/if}
    {#if run}
      {@render run()}
    {:else}
      {#if !f.keyHistory}
        <ol>
          {#each f.steps ?? [] as s, i (i)}
            <li><small>{formatSeconds(s.time)} s</small> <TimelineEventText {lang} step={s} /></li>
          {/each}
        </ol>
      {/if}
      {#if f.history}
        <ViolatingOperations {m} history={f.history} />
      {/if}
      {#if f.test}
        <p>{texts.testLine}: <code>{f.test}</code> <code class="quiet">{f.source}</code></p>
      {/if}
    {/if}

    {#if f.expected || f.found}
      <dl>
        {#if f.expected}
          <dt>{texts.expected}</dt>
          <dd>{f.expected[lang]}</dd>
        {/if}
        {#if f.found && !f.history}
          <dt>{texts.found}</dt>
          <dd>{f.found[lang]}</dd>
        {/if}
      </dl>
    {/if}

    {#each f.evidence ?? [] as e, i (i)}
      <p>{texts.evidence}: {e[lang]}</p>
    {/each}
    {#if f.cause?.prints}
      <details>
        <summary>{texts.printedBy(nodeName(f.cause.server))}</summary>
        <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
        <pre tabindex="0">{f.cause.prints.join('\n')}</pre>
      </details>
    {/if}
    {#if f.stack}
      <details open={f.property === 'No Panic' && !f.cause?.lines}>
        <summary>{texts.stack}</summary>
        <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
        <pre tabindex="0">{f.stack}</pre>
      </details>
    {/if}
    {#if f.prints?.length}
      <details>
        <summary>{texts.prints}</summary>
        <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
        <pre
          tabindex="0"
        >{f.prints.map((p) => `${formatSeconds(p.time)} s  ${nodeName(p.server)}  ${p.text}`).join('\n')}</pre>
      </details>
    {/if}
    <p class="kind">
      {#if f.kind !== 'engine'}
        {m.violatedProperty}<b>{m.properties[f.property] ?? f.property}{section ? ` · ${section}` : ''}</b> ·
      {/if}
      {texts.atTime(formatSeconds(f.time))}{f.server >= 0 ? ` · ${nodeName(f.server)}` : ''}
    </p>
    {@render footer?.()}
  </div>
</div>

{#snippet sourceLink(file: string, n: number)}
  {#if ongo}
    <button type="button" class="link place" onclick={() => ongo(file, n)}>{file}:{n}</button>
  {:else}
    <code class="place">{file}:{n}</code>
  {/if}
{/snippet}

<style>
  h2 {
    margin: 0.4rem 0 0.2rem;
    color: var(--broken);
    font-size: var(--s4);
    line-height: 1.25;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  h2::first-letter {
    text-transform: uppercase;
  }
  p {
    margin: 0.35rem 0;
    overflow-wrap: anywhere;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 0.8rem;
    align-items: center;
  }
  .columns {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 32rem), 1fr));
    gap: 0 1rem;
  }
  .cause {
    padding-inline-start: 0.6rem;
    border-inline-start: 3px solid var(--broken);
  }
  .cause p {
    margin: 0.1rem 0;
  }
  .line {
    font-size: var(--s1);
  }
  /* When this component appears next to the editor, source lines are truncated to leave room for the hint. */
  .short {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .line > * {
    margin-inline-end: 0.4rem;
  }
  .kind {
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
  .quiet {
    color: var(--quiet);
  }
  .link {
    padding: 0;
    color: var(--ink);
    background: none;
    border: 0;
    font-family: var(--mono);
    text-decoration: underline;
    cursor: pointer;
  }
  .hint {
    padding: 0.35rem 0.6rem;
    background: var(--now-soft);
  }
</style>
