<script lang="ts">
  // Quotes the student's code as the terminal does: numbered lines with their values, below the place of their
  // function. Go chooses the lines (grader/explain/view). Every page quotes code with this component.
  import type { OpeningLine, Quote } from '../base/go.d.ts';
  import type { Lang } from '../base/lang.ts';
  import { reportMessages } from './reportMessages.ts';
  import SourcePlace from './SourcePlace.svelte';

  interface Props {
    lang: Lang;
    quote: Quote;
    /** Opens a line of the student's code. */
    ongo?: ((file: string, line: number) => void) | undefined;
  }
  let { lang, quote, ongo }: Props = $props();

  /** Consecutive lines of one function share a heading. A line without text is only a heading. */
  const blocks = $derived.by(() => {
    const list: OpeningLine[][] = [];
    for (const line of quote.lines ?? []) {
      const last = list.at(-1)?.at(-1);
      const continues = last?.text && line.text && last.file === line.file && last.function === line.function;
      if (continues && !line.beginsPath) list.at(-1)!.push(line);
      else list.push([line]);
    }
    return list;
  });

  /** Only a place has a mark. Its note says what the statement did. */
  function markOf(line: OpeningLine): string {
    if (line.panics) return '✗';
    return line.isPlace ? '▶' : '';
  }
</script>

<div class="quote">
  {#if quote.title}
    <div class="quiet">{quote.title[lang]}</div>
  {/if}
  {#each blocks as lines, i (i)}
    {const { file, line, function: name, text, note } = $derived(lines.find((l) => l.isPlace) ?? lines[0]!)}
    {const alsoRan = $derived(lines.flatMap((l) => l.alsoRan ?? []))}
    <div class="where">
      <SourcePlace {file} {line} {ongo} />{name ? reportMessages(lang).inFunction(name) : ''}
      {text ? '' : note?.[lang]}
      {#if alsoRan.length > 0}
        <span class="quiet">{reportMessages(lang).alsoRan(alsoRan)}</span>
      {/if}
    </div>
    {#if text}
      <!-- A keyboard can scroll long lines only if the element takes the focus. Without a label, the element would
        be named after its contents, which a screen reader then repeats at every line. -->
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="listing" tabindex="0" role="group" aria-label={reportMessages(lang).quotedCode}>
        {#each lines as l, j (j)}
          <div class={['quoted', { 'is-place': l.isPlace, panics: l.panics }]} data-place="{l.file}:{l.line}">
            <!-- Without a role, these texts would belong to the group, whose role Orca then repeats after each one. -->
            <span class="number" role="paragraph">{markOf(l)}{l.line}</span>
            <span class="statement" role="paragraph">
              <code>{l.text}</code>
              {#if l.note}
                <span class={{ quiet: !l.isPlace }}>{l.note[lang]}</span>
              {/if}
            </span>
          </div>
        {/each}
      </div>
    {/if}
  {/each}
  {#if quote.sends}
    <div>{quote.sends[lang]}</div>
  {/if}
</div>

<style>
  .quote {
    margin-block: 0.25rem;
    font-size: var(--s1);
    overflow-wrap: anywhere;
  }
  .where :global(button) {
    min-block-size: 24px;
  }
  .listing {
    contain: inline-size;
    overflow-x: auto;
    background: var(--sunk);
    scrollbar-width: thin;
  }
  .quoted {
    display: flex;
    font: 0.95em / 1.5 var(--mono);
  }
  .number {
    flex: none;
    box-sizing: content-box;
    min-inline-size: 5ch;
    padding-inline-end: 1ch;
    color: var(--quiet);
    border-inline-end: 1px solid var(--line);
    text-align: end;
    user-select: none;
  }
  /* Code never wraps. Values that don't fit next to it go below, and must not look like a nested line. */
  .statement {
    display: flex;
    flex: 0 1 100ch;
    flex-wrap: wrap;
    min-inline-size: 0;
    padding-inline: 1ch;
  }
  .statement span {
    margin-inline-start: auto;
    padding-inline-start: 2ch;
    font-style: italic;
    text-align: end;
  }
  code {
    font: inherit;
    white-space: pre;
    tab-size: 2;
  }
  .quiet {
    color: var(--quiet);
  }
  .is-place code {
    font-weight: 700;
  }
  .panics {
    background: var(--broken-soft);
  }
  .panics .number {
    color: var(--broken);
  }
</style>
