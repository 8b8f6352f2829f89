<script lang="ts">
  // Shows the log of a whole run, as `grade --prints` does. It fills its parent's height. The component reads `source`
  // only once, so create it again for another run.
  import { untrack } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import { logMessages } from './logMessages.ts';
  import { mountLog, splitLog, withoutColors } from './logView.ts';
  import type { LogSource } from './runLog.ts';

  let { lang, source: firstSource }: { lang: Lang; source: LogSource } = $props();
  const m = $derived(logMessages(lang));
  const source = untrack(() => firstSource);

  let verbose = $state(false);
  let filter = $state('');
  /** The logs that were read so far, because reading one repeats the run. */
  const logs = $state<{ short?: string; verbose?: string }>({});
  const variant = $derived(verbose ? 'verbose' : 'short');
  const log = $derived(logs[variant]);
  /** Belongs to one variant, so the switch clears it. */
  let error = $derived<string | undefined>(void variant);

  const lines = $derived(splitLog(log ?? ''));
  const rows = $derived(lines.slice(1)); // without the heading
  const matching = $derived(rows.filter(({ text }) => text.includes(filter)));
  const count = $derived(m.lineCount(matching.length, rows.length));

  $effect(() => {
    if (log !== undefined) return;

    const wanted = variant;
    const stop = new AbortController();
    source.read(verbose, stop.signal).then(
      (text) => (logs[wanted] = text),
      (e: Error) => {
        if (!stop.signal.aborted) error = m.failed(e.message);
      },
    );
    return () => stop.abort();
  });

  const save = (): void => download(`${source.name}.log`, withoutColors(log!), 'text/plain');
</script>

<div class="run-log" aria-busy={log === undefined && !error}>
  <div class="controls">
    <input type="search" aria-label={m.filter} placeholder={m.filter} bind:value={filter}>
    {#if source.hasVerbose}
      <label><input type="checkbox" bind:checked={verbose}> {m.verbose}</label>
    {/if}
    <button type="button" class="btn" disabled={log === undefined} onclick={save}>{m.save}</button>
    {#if log !== undefined}
      <Announce text={filter && count} />
      <span class="quiet">{count}</span>
    {/if}
  </div>
  {#if log !== undefined}
    <p class="quiet heading">{lines[0]!.text}</p>
    <div class="lines" {@attach (box) => mountLog(box, m.wholeLog, matching, source.opensAtEnd)}></div>
  {:else if error}
    <p>{error}</p>
    <Announce text={error} />
  {:else}
    <p>{m.repeating}</p>
  {/if}
</div>

<style>
  /* Each color has enough contrast on the page, and also on the tinted background of a marked line. */
  .run-log {
    --cyan: #00657a;
    --yellow: #7a5200;
    --magenta: #9c1a8c;
    --green: #186a1e;
    --blue: #1c4fc4;
    --bright-cyan: #9a3c00;
    --bright-magenta: #6334c2;
    display: flex;
    flex-direction: column;
    gap: 0.4rem;
    block-size: 100%;
    font-size: var(--s2);
    container-type: inline-size;
  }
  :global([data-theme="dark"]) .run-log {
    --cyan: #6fd8e8;
    --yellow: #ffd23f;
    --magenta: #ffa0e6;
    --green: #7ee2a0;
    --blue: #8db8ff;
    --bright-cyan: #ffb482;
    --bright-magenta: #c9b0ff;
  }
  .controls {
    display: flex;
    flex-wrap: wrap;
    gap: 0.25rem 0.75rem;
    align-items: center;
  }
  .controls :is([type="search"], button.btn) {
    min-block-size: 34px;
    padding: 0 0.6rem;
    color: var(--ink);
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
    font-size: inherit;
  }
  [type="search"] {
    inline-size: 13rem;
    text-overflow: ellipsis;
  }
  .run-log p {
    margin: 0;
    overflow-wrap: anywhere;
  }
  .quiet {
    color: var(--quiet);
  }
  .lines {
    flex: 1;
    min-block-size: 0;
    border: 1px solid var(--line);
  }
  .lines :global {
    /* A wrapped row continues below its text, after the time and the server. */
    .cm-editor .cm-content .cm-line {
      --indent: 14ch;
      padding-inline-start: calc(4px + var(--indent));
      text-indent: calc(-1 * var(--indent));
      /* The padding before a source line hangs at the end of a line, and doesn't begin the next one. */
      white-space: pre-wrap;
      tab-size: 8;
      @container (width < 32rem) {
        --indent: 4ch;
      }
    }
    .marked {
      background: var(--now-soft);
    }
    .bold {
      font-weight: 700;
    }
    .dim {
      color: var(--quiet);
    }
    .ansi-red,
    .ansi-bright-red {
      color: var(--broken);
    }
    .ansi-green,
    .ansi-bright-green {
      color: var(--green);
    }
    .ansi-yellow,
    .ansi-bright-yellow {
      color: var(--yellow);
    }
    .ansi-blue,
    .ansi-bright-blue {
      color: var(--blue);
    }
    .ansi-magenta {
      color: var(--magenta);
    }
    .ansi-cyan {
      color: var(--cyan);
    }
    /* A light page has no room for two readable shades of one hue, so these two get other hues. */
    .ansi-bright-cyan {
      color: var(--bright-cyan);
    }
    .ansi-bright-magenta {
      color: var(--bright-magenta);
    }
  }
</style>
