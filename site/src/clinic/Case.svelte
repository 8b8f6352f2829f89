<script lang="ts">
  // One case: the learner names what breaks, finds the moment, and repairs the server.
  import { onMount, tick } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Question as Asked, Text } from '../lesson/format.ts';
  import { inline } from '../lesson/inline.ts';
  import NotKept from '../lesson/NotKept.svelte';
  import Question from '../lesson/Question.svelte';
  import { page } from '../lesson/state.svelte.ts';
  import { milliseconds } from '../player/describe.ts';
  import { Model } from '../player/model.ts';
  import { Run, type RunInfo } from '../player/run.ts';
  import StudentPlayer from '../player/StudentPlayer.svelte';
  import { decodeTrace, Kind } from '../player/trace.ts';
  import { Variables } from '../player/variables.ts';
  import type { View } from '../player/view.ts';
  import Desk from '../workbench/Desk.svelte';
  import { type Case, type Fix, moments, snippet } from './cases.ts';
  import { clinicMessages } from './messages.ts';
  import type Repair from './Repair.svelte';

  interface Props {
    lang: Lang;
    name: string;
    c: Case;
    /** Where the recorded run is. */
    run: string;
    properties: Record<string, Text>;
    cases: { name: string; href: string; title: string }[];
    /** The page of the next case, or of all. */
    next: string;
  }
  let { lang, name, c, run: address, properties, cases, next }: Props = $props();

  const m = $derived(clinicMessages(lang));
  let ready = $state(false);
  const isDone = (step: string): boolean => ready && page.isDone('clinic', name + step);
  const named = $derived(isDone('-property'));
  const found = $derived(isDone('-moment'));
  const repaired = $derived(isDone(''));

  let info = $state.raw<RunInfo & { trace: string }>();
  let failure = $state('');
  let view = $state<View>('logs');
  let time = $state(0);
  let at = $state(0);
  let player: StudentPlayer | undefined = $state();
  let sections: HTMLElement;
  let rule: HTMLElement | undefined = $state();
  let Editor = $state.raw<typeof Repair | null>(null);
  /** The change that was chosen last. A new object puts it into the editor again. */
  let chosen = $state.raw<{ fix: Fix } | null>(null);

  const trace = $derived(info && decodeTrace(Uint8Array.from(atob(info.trace), (ch) => ch.charCodeAt(0))));
  const shown = $derived.by(() => {
    if (!info || !trace) return undefined;
    // The learner has to name the property, so the run doesn't.
    const records = named
      ? trace.records
      : trace.records.map((r) => (r.kind === Kind.Violation ? { ...r, name: '' } : r));
    const run = new Run(info, records);
    const model = Model.of(trace.header, records, run, true, info.failure?.history);
    model.message = named ? (info.failure?.message[lang] ?? '') : '';
    return { model, run };
  });
  const variables = $derived(info?.variables && new Variables(info.variables));

  const same = (s: string): Text => ({ en: s, zh: s });
  const property = $derived<Asked>({
    id: `${name}-property`,
    prompt: same(m.which),
    choices: [c.property, ...c.others].map((p) => ({
      text: properties[p]!,
      correct: p === c.property,
      why: same(p === c.property ? (info?.failure?.message[lang] ?? '') : m.holds),
    })),
  });
  const steps = $derived(info?.failure?.steps ?? []);
  const moment = $derived.by<Asked>(() => {
    const right = moments(
      c,
      steps.map((s) => s.what.en),
    );
    return {
      id: `${name}-moment`,
      prompt: same(m.moment),
      choices: steps.map((s, i) => ({
        text: same(`${milliseconds(s.time)} ms: ${s.what[lang]}`),
        correct: right.includes(i),
        why: right.includes(i) ? c.moment : same(m.allowed),
      })),
    };
  });

  /** Shows the moment at which the last server has started. */
  function begin(): void {
    const { model } = shown!;
    const started = (n: number): boolean =>
      model
        .stateAfter(n)
        .nodes.slice(0, model.servers)
        .every((s) => s.life > 0);
    while (at < model.count && !started(at)) at++;
    time = model.record(at - 1)?.t ?? 0;
  }

  /** A right answer adds a section, which may begin out of view. */
  async function showNext(right: boolean): Promise<void> {
    if (!right || repaired) return;
    await tick();
    sections.lastElementChild?.querySelector('legend, h3 + p')?.scrollIntoView({ block: 'nearest' });
  }

  function showMoment(right: boolean, i: number): void {
    void showNext(right);
    const s = steps[i]!;
    const record = shown?.model.momentOf(s.time, s.server) ?? -1;
    if (record >= 0) player?.go(record);
  }

  async function showCode(fix?: Fix): Promise<void> {
    Editor ??= (await import('./Repair.svelte')).default;
    if (fix) chosen = { fix };
    // The text has become narrower.
    await tick();
    document.activeElement?.scrollIntoView({ block: 'nearest' });
  }

  async function finish(): Promise<void> {
    page.finish('clinic', name);
    await tick();
    rule?.scrollIntoView({ block: 'nearest' });
    // The button that was pressed is gone.
    if (document.activeElement === document.body) rule?.querySelector('a')?.focus();
  }

  onMount(() => {
    ready = true;
    fetch(address)
      .then((r) => new Response(r.body!.pipeThrough(new DecompressionStream('gzip'))).json())
      .then(
        (run) => {
          info = run;
          begin();
        },
        (e: unknown) => (failure = String(e)),
      );
    return page.recall();
  });
</script>

<Desk
  {lang}
  class="repair"
  data={info ? { case: 'on' } : {}}
  stops={cases.map((s) => (ready && page.isDone('clinic', s.name) ? { ...s, title: `✓ ${s.title}` } : s))}
  kind={m.all}
  at={name}
  without={Editor ? undefined : 'write'}
>
  {#snippet text()}
    <NotKept {lang} />
    <p class="kind">{m.case(Number(name.slice(0, 2)))} {repaired ? `· ✓ ${m.solved}` : ''}</p>
    <h2>{c.title[lang]}</h2>
    <p>{c.story[lang]}</p>
    <p>{m.watch}</p>
    <div class="lesson" bind:this={sections}>
      <Question lesson="clinic" question={property} {lang} onanswer={showNext} />
      {#if named && info}
        <Question lesson="clinic" question={moment} {lang} moments onanswer={showMoment} />
      {/if}
      {#if found}
        <section class="task" aria-labelledby="repair">
          <h3 id="repair">{m.repair}</h3>
          <p>{m.choose}</p>
          {#each c.fixes as f, i (i)}
            <button
              type="button"
              class="choice"
              aria-pressed={chosen?.fix === f}
              aria-label="{m.change(i + 1)}: {snippet(f.code)}"
              onclick={() => void showCode(f)}
            >
              <pre>{snippet(f.code)}</pre>
            </button>
          {/each}
          {#if !Editor}
            <div class="row"><button type="button" onclick={() => void showCode()}>{m.write}</button></div>
          {/if}
        </section>
      {/if}
      {#if repaired}
        <section class="question" data-rule bind:this={rule}>
          <p class="kind">{m.rule} · {m.paper(c.section)}</p>
          <p><strong>{@html inline(c.rule[lang])}</strong></p>
          <a class="btn now" href={next}>{name.startsWith('20') ? m.all : m.next}</a>
        </section>
      {/if}
    </div>
  {/snippet}
  {#snippet cluster()}
    {#if Editor}
      <p class="recorded">{m.recorded}</p>
    {/if}
    {#if shown}
      <StudentPlayer
        bind:this={player}
        model={shown.model}
        run={shown.run}
        {variables}
        {lang}
        fill
        bind:time
        bind:at
        bind:view
      />
    {:else}
      <p class="loading" role="status">{failure ? m.failed(failure) : m.loading}</p>
    {/if}
  {/snippet}
  {#snippet write()}
    {#if Editor}
      <Editor {lang} {name} {c} {chosen} onpass={() => void finish()} />
    {/if}
  {/snippet}
</Desk>

<style>
  .lesson :global(section) {
    margin-block-start: 1.1rem;
  }
  section p {
    margin-block-end: 0.7rem;
  }
  pre {
    margin: 0;
    padding: 0;
    background: none;
    border: 0;
    font-family: var(--mono);
    font-size: var(--s1);
    line-height: 1.4;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .choice[aria-pressed="true"] {
    border-color: var(--ink);
    background: var(--sunk);
  }
  :global(.repair > .cluster > .raftlab-frame.fill:not(:first-child)) {
    block-size: calc(100% - 1.8rem);
  }
  .recorded {
    block-size: 1.8rem;
    padding: 0.5rem 0.75rem 0;
    font-size: var(--s1);
  }
  /* On a phone, the run stays in view while the learner answers the questions. */
  @media (max-width: 45rem) {
    :global(.repair[data-without="write"] > .cluster) {
      --cluster-on-phone: 46dvh;
      position: sticky;
      inset-block-start: 0;
      z-index: 1;
    }
  }
  .loading {
    margin: 2rem;
  }
  @media (max-width: 1000px) {
    :global(.repair .raftlab-player > .side) {
      display: none;
    }
    :global(.repair .raftlab-player.fill.details) {
      grid-template-rows: minmax(0, 1fr) auto;
    }
  }
</style>
