<script lang="ts">
  // The lesson's live cluster. It belongs to the scene that is open.
  import { onMount, untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type Bench from '../playground/InteractivePlayer.svelte';
  import { benchMessages } from '../playground/messages.ts';
  import { Drawings } from './nodeCards.ts';
  import { controlFor, GO_BACK, READ_ON, TaskFocus } from './focus.ts';
  import { type Lesson, offersOf } from './scenarios.ts';
  import { inline } from './inlineMarkdown.ts';
  import { lightUp } from './mentions.ts';
  import { lessonMessages } from './messages.ts';
  import { PARTS } from './presenter.ts';
  import Subtitle from './Subtitle.svelte';
  import { page } from './state.svelte.ts';
  import { prefersStill } from './storyPlayer.svelte.ts';

  interface Props {
    name: string;
    lesson: Lesson;
    /** The sentences of each story, by the name of its script. */
    stories: Record<string, string[]>;
    lang: Lang;
  }
  let { name, lesson, stories, lang }: Props = $props();

  const m = $derived(lessonMessages(lang));
  const bm = $derived(benchMessages(lang));
  let View = $state.raw<typeof Bench | null>(null);
  let bench: Bench | undefined = $state();
  let ready = $state(false);
  let closed = $state('');
  let selected = $state(-1);

  const view = $derived(
    ready ? (page.scenario?.view ?? (page.scenario?.logs ? 'logs' : undefined)) : undefined,
  );
  /** The panel is open. The learner's choice lasts until a page asks for another view. */
  let details = $derived(view !== undefined && innerWidth >= 1200);
  const narrating = $derived(ready && page.narrating);

  $effect.pre(() => {
    const { session, scenario } = page;
    if (!session) {
      selected = -1;
      return;
    }
    const draws = scenario?.draws;
    const drawings = new Drawings(session.model, (t) => session.settings(t), lang);
    session.model.card = (node, state, t) => (draws ? drawings.card(draws, node, state, t) : []);
  });

  $effect(() => {
    const { session, story } = page;
    if (!bench || !session) return;
    untrack(() => story?.attach(session.model, (t) => bench?.pauseAt(t)));
  });

  // A story waits for a learner who opens a server's menu, or who starts the player.
  $effect(() => {
    if (selected >= 0 || page.plays) untrack(() => page.story?.pause());
  });

  onMount(() => {
    page.open(name, lesson);
    page.stage = { undo: async () => bench?.undo(), pauseAt: (t) => bench?.pauseAt(t) };
    ready = true;
    void import('../playground/InteractivePlayer.svelte').then((module) => (View = module.default));
  });

  /** Goes to what follows the task in the text, or else to the next scene. */
  function readOn(task: string): void {
    closed = task;
    const parts = [...document.querySelectorAll<HTMLElement>(PARTS)];
    const after = parts[parts.findIndex((part) => part.dataset['task'] === task) + 1];
    if (!after) {
      document.querySelector<HTMLElement>('.scenes .next')?.click();
      return;
    }
    after.tabIndex = -1;
    after.focus({ preventScroll: true });
    after.scrollIntoView({ behavior: prefersStill() ? 'auto' : 'smooth', block: 'start' });
  }

  /** Where the lesson's tasks let servers time out, so do its other pages. */
  const timeOuts = $derived(
    lesson.tasks
      .flatMap(offersOf)
      .filter((line) => line === 'timeOut *')
      .slice(0, 1),
  );
  const won = $derived(ready && page.won && page.task && page.task.id !== closed ? page.task : null);
  $effect(() => {
    if (!page.won) closed = '';
  });

  const focus = new TaskFocus();
  /** The selector of the control that the task needs next, or ''. */
  const needed = $derived.by(() => {
    if (won) return READ_ON;
    if (!ready || !page.session || !page.started || page.showing || !page.begun(page.task)) return '';
    if (page.setback?.final) return GO_BACK;
    return page.asked && controlFor(page.asked);
  });

  /** How many of the checklist's actions are ticked. */
  const acted = $derived(page.task?.goal.steps.slice(0, page.steps).filter((s) => s.do).length ?? 0);
  // After such an action, the server's menu would only hide what follows.
  $effect(() => {
    if (acted === 0) return;
    untrack(() => {
      if (selected < 0) return;
      focus.moveTo(`.lesson-stage [data-node="${selected}"]`);
      selected = -1;
    });
  });

  $effect(() => {
    void page.next; // "Show the next action" leads there, too
    if (needed) focus.moveTo(needed);
    return () => focus.cancel();
  });
</script>

<svelte:window onkeydowncapture={(e) => focus.onKey(e)} onpointerdowncapture={() => focus.onPointer()} />
<svelte:document onpointerover={lightUp} onfocusin={lightUp} />

{#snippet subtitle()}
  {#if page.story}
    <Subtitle story={page.story} sentences={stories[page.story.name]!} {lang} />
  {/if}
{/snippet}

{#snippet success()}
  {#if won}
    <div class="won" role="status">
      <div>
        <h2>{won.won.title[lang]}</h2>
        <p>{@html inline(won.won.text[lang])}</p>
      </div>
      <button type="button" class="main" onclick={() => readOn(won.id)}>{m.readOn}</button>
    </div>
  {/if}
{/snippet}

{#snippet before()}
  <button type="button" aria-pressed={details} onclick={() => (details = !details)}>{m.logs}</button>
{/snippet}

<div
  class="lesson-stage not-content"
  class:narrating
  class:calm={lesson.calm}
  class:plain={ready && page.plain}
  role="group"
  aria-label={m.cluster}
  data-pagefind-ignore
  data-cluster={ready && page.session && View ? 'on' : undefined}
  data-of={ready ? (page.task?.id ?? '') : undefined}
>
  {#if ready && page.failure !== ''}
    <p class="notice" role="alert">{page.failure === 'no-wasm' ? bm.noWasm : bm.failed(page.failure)}</p>
  {:else if ready && page.session && View}
    {#key page.session}
      <View
        bind:this={bench}
        session={page.session}
        onact={() => page.onAction()}
        {lang}
        details={details && !page.plain}
        {before}
        view={view ?? 'logs'}
        plain={page.plain}
        begin={page.story && page.story.time < page.story.end ? page.story.time : undefined}
        bind:selected
        next={page.next}
        until={Math.min(page.until, page.waiting?.end ?? Infinity)}
        hurries={page.helping || page.waiting !== null}
        offers={page.task ? offersOf(page.task) : timeOuts}
        news={narrating ? subtitle : won && !page.past ? success : undefined}
        bind:playing={page.plays}
        onshow={(at, time) => page.see(at, time)}
      />
    {/key}
  {:else}
    <p class="loading">{bm.loading}</p>
  {/if}
</div>
