<script lang="ts">
  // Shows the grade command's report as a terminal of the page's width would. Its lines and commands are links.
  import Anser from 'anser';
  import { href } from '../base/i18n.ts';
  import type { Lang } from '../base/lang.ts';
  import { checkoutMessages } from './messages.ts';
  import { type ReportLink, splitAtLinks } from './reportLinks.ts';
  import type { ReportWriter } from './session.svelte.ts';

  interface Props {
    lang: Lang;
    /** Undefined while there is no report. */
    write: ReportWriter | undefined;
    /** The checkout's paths and the graded parts, which the report may name. */
    files: string[];
    parts: string[];
    onfollow(link: ReportLink): void;
    onerror(e: unknown): void;
  }
  let { lang, write, files, parts, onfollow, onerror }: Props = $props();
  const m = $derived(checkoutMessages(lang));

  const ALL_HINTS = 1000;
  /** The width of the command's report in a file. Longer lines are hard to read. */
  const MAX_COLUMNS = 100;
  const RULER_COLUMNS = 40;
  /** The columns that the report's padding takes. */
  const PADDING_COLUMNS = 3;
  /** Captures the characters that take two columns in a terminal. */
  const WIDE = /([\p{Script=Han}\u3000-\u303f\uff01-\uff60]+)/u;

  let verbose = $state(false);
  let hints = $state(1);
  let text = $state('');
  let isWriting = $state(false);
  let boxWidth = $state(0);
  let rulerWidth = $state(1);
  const fittingColumns = $derived(Math.floor((boxWidth / rulerWidth) * RULER_COLUMNS) - PADDING_COLUMNS);
  const width = $derived(Math.min(fittingColumns, MAX_COLUMNS));

  $effect(() => {
    if (!write) {
      text = '';
      return;
    }

    let isCurrent = true;
    isWriting = true;
    write({ width, verbose, hints }).then((written) => {
      if (!isCurrent) return;
      text = written.replace(/^\n+/, '');
      isWriting = false;
    }, onerror);
    return () => {
      isCurrent = false;
    };
  });

  const spans = $derived(
    Anser.ansiToJson(text, { use_classes: true, remove_empty: true }).flatMap(
      ({ content, fg, bg, decorations }) =>
        splitAtLinks(content, files, parts).flatMap(({ text: whole, link }) =>
          (link ? [whole] : whole.split(WIDE)).map((piece, i) => ({
            piece,
            link,
            style: [bg ?? fg, decorations, { wide: i % 2 === 1 }],
          })),
        ),
    ),
  );

  function follow(link: ReportLink): void {
    if (link.kind === 'hints') hints = link.hints;
    else if (link.kind === 'verbose') verbose = true;
    else onfollow(link);
  }
</script>

<div class="box" bind:clientWidth={boxWidth}>
  <div class="ruler" style:inline-size="{RULER_COLUMNS}ch" bind:clientWidth={rulerWidth}></div>
  {#if text}
    <div class="options">
      <label><input type="checkbox" bind:checked={verbose}> {m.verbose}</label>
      <label
        ><input
          type="checkbox"
          checked={hints === ALL_HINTS}
          onchange={(e) => (hints = e.currentTarget.checked ? ALL_HINTS : 1)}
        > {m.allHints}</label
      >
    </div>
    <!-- A keyboard can scroll long lines only if the element takes the focus. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre
      role="group"
      aria-label={m.tabs.report}
      aria-busy={isWriting}
      tabindex="0"
    >{#each spans as { piece, link, style }}{#if link}<a href="#report" class={style} onclick={(e) => {
    e.preventDefault();
    follow(link);
  }}>{piece}</a>{:else}<span class={style}>{piece}</span>{/if}{/each}</pre>
    <p>{m.commands} <a href={href(lang, 'manual/install/')}>{m.install}</a></p>
  {/if}
</div>

<style>
  .box {
    font-size: var(--s2);
  }
  .ruler,
  pre {
    font: min(0.875rem, 3vw) / 1.35 var(--mono);
  }
  .options {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem 1.5rem;
  }
  /* Like a terminal, the report is dark in both themes. */
  pre {
    margin-block: 0.5rem;
    padding: 1rem 1ch;
    overflow-x: auto;
    color: #f2f8fa;
    background: #071722;
    border: 1px solid var(--line);
    border-radius: 12px;
  }
  p {
    color: var(--quiet);
  }
  a {
    color: inherit;
  }
  .wide {
    letter-spacing: calc(2ch - 1em);
  }
  .bold {
    font-weight: 700;
  }
  .dim {
    color: #9fb2bb;
  }
  .ansi-red {
    color: #ff8585;
  }
  .ansi-green {
    color: #7ee2a0;
  }
  .ansi-yellow {
    color: #ffd23f;
  }
  .ansi-blue {
    color: #8db8ff;
  }
  .ansi-magenta {
    color: #e5a6ff;
  }
  .ansi-cyan {
    color: #7fdfd0;
  }
</style>
