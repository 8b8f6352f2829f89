<script lang="ts">
  // The lessons' bench with one show of the learner's program, and what has to be said about it.
  // Put it into {#key show}.
  import { onMount, type Snippet, untrack } from 'svelte';
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Failure } from '../grader/api.ts';
  import { describe } from '../player/describe.ts';
  import { messages } from '../player/messages.ts';
  import type { ClusterState } from '../player/model.ts';
  import { withStageNames } from '../player/serverNames.ts';
  import { runTexts } from '../player/reportMessages.ts';
  import Servers from '../player/ServerDetails.svelte';
  import { Kind } from '../player/trace.ts';
  import type { Picked } from '../player/view.ts';
  import Bench from '../playground/InteractivePlayer.svelte';
  import type { Director, Show } from './controller.svelte.ts';
  import { stageMessages } from './messages.ts';
  import type { Spotlight } from './model.ts';
  import Prompt from './ScenarioPrompt.svelte';
  import Question from './VariablePicker.svelte';
  import './livecluster.css';

  interface Props {
    director: Director;
    show: Show;
    lang: Lang;
    /** The buttons for a learner who has finished a scene. */
    onward?: Snippet | undefined;
    /** Replaces the buttons that lead from a test to the learner's own cluster. */
    testTools?: Snippet;
    /** The learner has pointed at something, or has let go. `asked`: they have asked for the code itself. */
    onlight?: (light: Spotlight | undefined, asked: boolean) => void;
  }
  let { director, show, lang, onward, testTools, onlight }: Props = $props();

  const m = $derived(stageMessages(lang));
  // svelte-ignore state_referenced_locally
  const { session, engine, model, test, performance } = show;
  /** Commands of one letter have room in a log's cell. */
  const offers = model.clients > 0 ? [] : [...'abcdefghijklmnopqrstuvwxyz'].map((c) => `propose * 1 ${c}`);

  let bench: Bench;
  // svelte-ignore state_referenced_locally
  let playing = $state(show.plays);
  // svelte-ignore state_referenced_locally
  let difference = $state.raw(director.script ? undefined : show.difference);
  let opened = $state(false);
  let selected = $state(-1);
  let selectedMessage = $state(0);
  let at = $state(0);
  let version = $state(0);
  let servers = $state(Math.min(model.servers, 7));
  let seed = $state(1);

  const given = session.actions;
  onMount(() =>
    session.watch(() => {
      version++;
      if (session.actions !== given) difference = undefined;
    }),
  );
  $effect(() => {
    if (playing) untrack(() => onlight?.(undefined, false));
  });

  const scripted = $derived(
    performance !== undefined && performance.state !== 'left' && performance.state !== 'missed',
  );
  /** A scene needs no undo and no timeline until the learner does something else with its cluster. */
  const calm = $derived(performance !== undefined && !director.touched);

  function noteTouch(e: Event): void {
    if (!(e.target as Element).closest('.prompt')) director.touched = true;
  }

  /** The moment at which the scene has something to say. */
  const stop = $derived(
    scripted &&
      performance!.scene.shows &&
      performance!.state !== 'running' &&
      performance!.scene === director.script?.scene &&
      performance!.asks === director.script.asks
      ? performance!.stop
      : Infinity,
  );
  const speaks = $derived(performance?.asks ? director.time >= stop : director.time === stop);
  /** The server that the open question is about. */
  const aim = $derived(
    speaks
      ? /^(?:crash|restart|propose|cut) S(\d)(?!.*\n(?:crash|restart))/.exec(
          performance!.question?.lines ?? '',
        )?.[1]
      : undefined,
  );
  /** Time passes a stop only when the learner presses play there. */
  let approaches = false;
  $effect(() => {
    if (approaches && director.time >= stop && playing) untrack(() => seek(stop));
    approaches = director.time < stop;
  });

  /** Pauses at a moment, without pointing at code. */
  function seek(t: number): void {
    seeks = true;
    bench.go(Math.max(0, model.countAt(t) - 1));
    seeks = false;
  }
  let seeks = false;

  /** Runs the scene on from its open question, and plays up to its next stop. */
  async function proceed(from: number, run: () => Promise<void>): Promise<void> {
    playing = false;
    await run();
    seek(from);
    playing = from < stop;
  }

  function answer(): void {
    void proceed(stop, () => performance!.answer());
  }

  function noteGesture(): void {
    director.touched = true;
    if (performance?.question) void proceed(session.actions.at(-1)!.at, () => performance.noteGesture());
    else void performance?.noteGesture();
  }

  function replay(): void {
    seek(performance!.begin ?? 0);
    playing = true;
  }

  const marks = $derived.by(() => {
    void version;
    // A scene says itself what it breaks.
    return test ? [] : model.marks.filter((k) => (k.kind === 'broken' && !scripted) || k.kind === 'fault');
  });
  const broken = $derived(marks.find((k) => k.kind === 'broken' && k.t <= director.time));
  const trouble = $derived(marks.findLast((k) => k.kind === 'fault' && k.at < at) ?? broken);
  const culprit = $derived(trouble ? model.stepUpTo(trouble.at, trouble.node, trouble.t) : -1);
  let failure = $state.raw<Failure | null>(null);
  $effect(() => {
    const of = broken;
    failure = null;
    if (!of) return;
    director.verdict().then(
      (f) => {
        if (of === broken) failure = f;
      },
      () => undefined, // the name of the property is shown anyway
    );
  });

  const has = (kind: number): boolean => version >= 0 && model.records.some((r) => r.kind === kind);
  /** A question waits until the picture needs its answer. The timer is only a decoration. */
  const question = $derived(
    director.meanings.find(({ open, name }) => {
      if (!open || name === 'timer' || !has(Kind.Send)) return false;
      return name !== 'snapshot' || model.records.some((r) => r.more.length > 0);
    }),
  );
  const testLine = $derived.by(() => {
    const line = model.run.line(at);
    return line && model.lines[`${line.file}:${line.line}`];
  });

  /** Shows the moment after a record, and the code that ran there. */
  export function go(record: number, field = '', asked = false): void {
    bench.go(record);
    if (model.record(record)?.step) onlight?.(model.spotlight(record, field), asked);
  }

  export function pause(): void {
    playing = false;
  }

  async function pick(picked: Picked): Promise<void> {
    if (seeks) return;
    let step = -1;
    if ('record' in picked) {
      const { node, t } = model.record(picked.record)!;
      step = model.stepUpTo(picked.record, node, t);
    } else if (picked.message > 0) {
      if (model.handling(picked.message, at) < 0) await session.runTo(director.time + 3e8);
      step = model.handling(picked.message, at);
    }
    onlight?.(model.spotlight(step), false);
  }
</script>

{#snippet link(step: number)}
  {@const main = model.spotlight(step)?.main}
  {#if main}
    <button type="button" class="link" onclick={() => go(step, '', true)}>{main.file}:{main.from}</button>
  {/if}
{/snippet}

{#snippet before()}
  {#if test && testTools}
    {@render testTools()}
  {:else if test}
    <button type="button" onclick={() => director.takeOver()}>{m.takeOver}</button>
    <button type="button" onclick={() => director.leaveTest()}>{m.leave}</button>
  {:else if director.script && !scripted}
    <button type="button" onclick={() => director.direct(director.script!)}>{m.again}</button>
  {/if}
  <button type="button" aria-pressed={opened} onclick={() => (opened = !opened)}>{m.details}</button>
{/snippet}

{#snippet news()}
  {@const { question: asked, scene, asks } = performance!}
  {#if asked}
    <Prompt kind="question" text={performance!.named(asked.say[lang])}>
      <button type="button" class="now" onclick={answer}>{performance!.named(asked.button[lang])}</button>
    </Prompt>
  {:else if asks}
    <Prompt kind="won" title={scene.title?.[lang]} text={performance!.named(scene.shows![lang])}>
      {@render onward?.()}
    </Prompt>
  {:else}
    <Prompt kind="problem" text={performance!.named(scene.shows![lang])}>
      <button type="button" onclick={replay}>{m.replay}</button>
    </Prompt>
  {/if}
{/snippet}

{#snippet more()}
  <p class="row">
    <button
      type="button"
      onclick={async () => download('story.star', await director.scenario(), 'text/plain')}
    >
      {m.save}
    </button>
    <span>{m.saveHelp} <code>grade replay story.star</code></span>
  </p>
  <form
    class="row"
    onsubmit={(e) => {
      e.preventDefault();
      void director.restart(servers, seed);
    }}
  >
    <button type="submit">{m.restart}</button>
    <label>{m.servers} <input type="number" min="1" max="7" required bind:value={servers}></label>
    <label>{m.seed} <input type="number" min="1" max="999999" required bind:value={seed}></label>
  </form>
  {#if director.meanings.length > 0}
    <details>
      <summary>{m.variables}</summary>
      {#each director.meanings as meaning (meaning.name)}
        <Question {m} {meaning} onanswer={(option) => director.answer(meaning.name, option)} />
      {/each}
    </details>
  {/if}
{/snippet}

{#snippet body(state: ClusterState, n: number)}
  {#if testLine && !director.script}
    <p class="test">{m.testLine} <code>{testLine}</code></p>
  {/if}
  <Servers
    {model}
    run={model.run}
    variables={model.variables}
    {lang}
    {state}
    at={n}
    {selected}
    {selectedMessage}
    ongo={go}
  />
{/snippet}

<div
  class="program-stage"
  class:calm
  onclickcapture={noteTouch}
  onkeydowncapture={noteTouch}
  role="group"
  aria-label={m.label}
  inert={director.busy > 0 || director.error !== ''}
  data-test={test?.name}
  data-scene={performance?.state}
  data-aim={aim}
>
  <div class="notes" aria-live="polite">
    {#if difference}
      {@const { t, old, now, step } = difference}
      <p class="difference">
        <b>{m.differs((t / 1e9).toFixed(3))}</b>
        {old && m.gone(old)}
        {now && m.fresh(now)}
        {#if step >= 0}
          {@render link(step)}
        {:else}
          <button type="button" class="link" onclick={() => go(model.countAt(t) - 1)}>{m.showIt}</button>
        {/if}
      </p>
    {:else if !test && !director.script && !trouble && version > 0 && director.time > 1e9 && !has(Kind.Send)}
      <p>{m.quiet}</p>
    {:else if difference === null}
      <p class="same">{m.same}</p>
    {/if}
    {#if trouble}
      <p class="trouble">
        {#if failure?.time === trouble.t}
          {withStageNames(failure.message[lang])}
          {#if failure.property === 'Durable Term' && !has(Kind.Save)}
            <b>{m.needsDisk}</b>
          {/if}
        {:else}
          {describe(messages(lang), model, model.record(trouble.at)!, trouble.at)}
        {/if}
        {@render link(culprit)}
      </p>
    {/if}
    {#if question}
      <div class="question">
        <Question {m} meaning={question} onanswer={(option) => director.answer(question.name, option)} />
      </div>
    {/if}
  </div>
  <Bench
    bind:this={bench}
    {session}
    {lang}
    details={opened}
    undoes={!calm}
    {offers}
    {before}
    {more}
    begin={show.begin}
    rests={!test && director.time >= (stop < Infinity ? stop : 0)}
    until={stop}
    news={speaks ? news : undefined}
    onact={noteGesture}
    locked={test !== undefined}
    view={model.witness.size > 0 ? 'clients' : 'logs'}
    panel={{ label: runTexts(lang).servers, body }}
    bind:playing
    bind:selected
    bind:selectedMessage
    onpick={pick}
    onshow={(n, time) => {
      at = n;
      director.time = time;
      if (!test) void engine.follow(time);
    }}
  />
</div>

<style>
  .program-stage {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    block-size: 100%;
  }
  [inert] {
    opacity: 0.6;
  }
  [data-aim="0"] :global([data-node="0"] .halo),
  [data-aim="1"] :global([data-node="1"] .halo),
  [data-aim="2"] :global([data-node="2"] .halo),
  [data-aim="3"] :global([data-node="3"] .halo),
  [data-aim="4"] :global([data-node="4"] .halo) {
    fill: var(--now-soft);
  }
  .notes {
    max-block-size: 7rem;
    overflow: auto;
    font-size: var(--s1);
    line-height: 1.4;
  }
  .notes > * {
    margin: 0;
    padding: 0.25rem 0.75rem;
    overflow-wrap: anywhere;
  }
  .difference,
  .question {
    background: var(--now-soft);
  }
  .trouble {
    color: var(--broken);
  }
  .trouble::first-letter {
    text-transform: uppercase;
  }
  .trouble b {
    display: block;
    color: var(--ink);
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
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 0.6rem;
    align-items: center;
    margin: 0;
  }
  input {
    inline-size: 4rem;
  }
  summary {
    cursor: pointer;
    font-weight: 600;
  }
  .test {
    margin: 0;
    font-size: var(--s1);
  }
  .program-stage :global(.tools .menu) {
    position: static;
  }
  .program-stage :global(.tools .menu .sheet) {
    max-inline-size: 100%;
    max-block-size: 17rem;
  }
</style>
