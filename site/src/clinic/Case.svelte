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
    /** The page of the next case, or of all. */
    next: string;
  }
  let { lang, name, c, run: address, properties, next }: Props = $props();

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
  let rule: HTMLElement | undefined = $state();
  /** What the right side shows. */
  let pane = $state<'run' | 'code'>('run');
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

  function showMoment(i: number): void {
    const s = steps[i]!;
    pane = 'run';
    const record = shown?.model.momentOf(s.time, s.server) ?? -1;
    if (record >= 0) player?.go(record);
  }

  async function showCode(fix?: Fix): Promise<void> {
    Editor ??= (await import('./Repair.svelte')).default;
    if (fix) chosen = { fix };
    pane = 'code';
  }

  async function finish(): Promise<void> {
    page.finish('clinic', name);
    await tick();
    rule?.scrollIntoView({ block: 'nearest' });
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

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="text" tabindex="0" role="region" aria-label={c.title[lang]} data-case={info ? 'on' : undefined}>
  <div class="lesson-scene open">
    <NotKept {lang} />
    <p class="kind">{m.case(Number(name.slice(0, 2)))} {repaired ? `· ✓ ${m.solved}` : ''}</p>
    <h2>{c.title[lang]}</h2>
    <p>{c.story[lang]}</p>
    <p>{m.watch}</p>
    <Question lesson="clinic" question={property} {lang} />
    {#if named && info}
      <Question lesson="clinic" question={moment} {lang} moments onanswer={(_, i) => showMoment(i)} />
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
            aria-label={m.change(i + 1)}
            onclick={() => void showCode(f)}
          >
            <pre>{snippet(f.code)}</pre>
          </button>
        {/each}
        <div class="row"><button type="button" onclick={() => void showCode()}>{m.write}</button></div>
      </section>
    {/if}
    {#if repaired}
      <section class="question" data-rule bind:this={rule}>
        <p class="kind">{m.rule} · {m.paper(c.section)}</p>
        <p><strong>{@html inline(c.rule[lang])}</strong></p>
        <a href={next}>{name.startsWith('20') ? m.all : m.next} →</a>
      </section>
    {/if}
  </div>
</div>
<div class="lesson-stage not-content">
  {#if Editor}
    <div class="panes" role="tablist" aria-label={m.views}>
      {#each ['run', 'code'] as const as id (id)}
        <button type="button" role="tab" aria-selected={pane === id} onclick={() => (pane = id)}>
          {m[id]}
        </button>
      {/each}
    </div>
  {/if}
  <div class="pane" class:away={pane !== 'run'}>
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
  </div>
  {#if Editor}
    <div class="pane" class:away={pane !== 'code'}>
      <Editor {lang} {name} {c} {chosen} onpass={() => void finish()} />
    </div>
  {/if}
</div>

<style>
  .text :global(section) {
    margin-block-start: 1.1rem;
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
  }
  .choice[aria-pressed="true"] {
    border-color: var(--ink);
    background: var(--sunk);
  }
  .lesson-stage {
    display: flex;
    flex-direction: column;
  }
  .pane {
    flex: 1;
    min-block-size: 0;
    overflow: auto;
  }
  .away {
    display: none;
  }
  .loading {
    margin: 2rem;
  }
  @media (max-width: 1000px) {
    .pane :global(.raftlab-player > .side) {
      display: none;
    }
    .pane :global(.raftlab-player.fill.details) {
      grid-template-rows: minmax(0, 1fr) auto;
    }
  }
</style>
