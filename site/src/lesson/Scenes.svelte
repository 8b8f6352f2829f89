<script lang="ts">
  // Turns a lesson's sections into scenes: one is open, the others are cells in a row.
  // Without JavaScript all sections stand one below the other.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import type { Task } from './format.ts';
  import { lectures } from './lectures.ts';
  import { lessonMessages } from './messages.ts';
  import NotKept from './NotKept.svelte';
  import { Presenter } from './presenter.ts';
  import { page } from './state.svelte.ts';

  interface Props {
    lang: Lang;
    lesson: string;
    scenes: { title: string; tasks: Task[]; ids: string[] }[];
    /** The pages before and after this lesson. */
    before: string;
    after: string;
    /** The text of the link to the page after it. */
    onward: string;
  }
  let { lang, lesson, scenes, before, after, onward }: Props = $props();

  const m = $derived(lessonMessages(lang));
  let ready = $state(false);
  let open = $state(0);
  const isDone = (i: number): boolean =>
    ready && scenes[i]!.ids.length > 0 && scenes[i]!.ids.every((id) => page.isDone(lesson, id));
  const all = $derived(scenes.flatMap((s) => s.ids));
  const done = $derived(ready ? all.filter((id) => page.isDone(lesson, id)).length : 0);

  function show(i: number, scroll = true): void {
    open = i;
    const sections = document.querySelectorAll<HTMLElement>('[data-scene]');
    for (const [k, s] of sections.entries()) s.classList.toggle('open', k === i);
    if (scroll) sections[i]?.parentElement?.scrollTo(0, 0);
    const tasks = scenes[i]!.tasks;
    const task = tasks.find((t) => !page.isDone(lesson, t.id)) ?? null;

    // The summary is about no task, and no page shows the solution of a challenge.
    const earlier = i === scenes.length - 1 ? [] : scenes.slice(0, i).flatMap((s) => s.tasks);
    void page.scene({ number: i + 1, task, first: tasks[0], after: earlier.findLast((t) => !t.challenge) });
  }

  /** The task under way, while the text above it pushes it out of view. */
  let below = $state<Element>();
  $effect(() => {
    below = undefined;
    const task = ready && !page.won && document.querySelector(`[data-task="${page.task?.id}"]`);
    if (!task) return;
    const watch = new IntersectionObserver(
      (all) => {
        const { boundingClientRect: whole, rootBounds } = all.at(-1)!;
        below = whole.bottom > rootBounds!.bottom + 40 && whole.top > rootBounds!.top + 40 ? task : undefined;
      },
      { root: task.closest('.text'), threshold: Array.from({ length: 21 }, (_, n) => n / 20) },
    );
    watch.observe(task);
    return () => watch.disconnect();
  });

  function go(i: number): void {
    history.replaceState(null, '', `#scene-${i + 1}`);
    show(i);
    // The text comes before these links, so Tab would reach it only after the whole cluster.
    if (presenter) presenter.show(0);
    else document.querySelector<HTMLElement>('.lesson > .text')?.focus({ preventScroll: true });
  }

  let presenter = $state.raw<Presenter | null>(null);

  function present(): void {
    presenter = new Presenter({
      solve: (id) => void page.begin(scenes[open]!.tasks.find((t) => t.id === id)!, true),
      turn(by) {
        if (!scenes[open + by]) return false;
        go(open + by);
        return true;
      },
    });
    (document.activeElement as HTMLElement | null)?.blur();
  }

  function key(e: KeyboardEvent): void {
    if (!presenter || e.defaultPrevented) return;
    if (e.key === 'ArrowRight' || e.key === 'PageDown') presenter.next();
    else if (e.key === 'ArrowLeft' || e.key === 'PageUp') presenter.back();
    else if (e.key === 'Escape') {
      presenter.end();
      presenter = null;
    } else return;
    e.preventDefault();
  }

  function fromAddress(): void {
    const task = scenes.findIndex((s) => s.tasks.some((t) => `#task-${t.id}` === location.hash));
    const n = task < 0 ? Number(/^#scene-(\d+)$/.exec(location.hash)?.[1]) - 1 : task;
    const stopped = scenes.findIndex((s) => s.ids.some((id) => !page.isDone(lesson, id)));
    const begun = all.some((id) => page.isDone(lesson, id));
    show(scenes[n] ? n : begun ? Math.max(0, stopped) : 0, false);
  }

  onMount(() => {
    const forget = page.recall();
    ready = true;
    fromAddress();
    addEventListener('hashchange', fromAddress);
    return () => {
      removeEventListener('hashchange', fromAddress);
      forget();
    };
  });
</script>

<svelte:window onkeydown={key} />

<nav
  class="scenes not-content"
  aria-label={m.lessonProgress}
  data-done={ready ? done : undefined}
  data-ready={ready || undefined}
>
  <a
    class="step"
    href={open > 0 ? `#scene-${open}` : before}
    onclick={(e) => {
      if (open === 0) return;
      e.preventDefault();
      go(open - 1);
    }}
  >
    ← <span>{m.back}</span>
  </a>
  <ol>
    {#each scenes as s, i (i)}
      <li>
        <a
          href="#scene-{i + 1}"
          class:done={isDone(i)}
          class:open={ready && open === i}
          aria-current={ready && open === i ? 'step' : undefined}
          aria-label="{s.title}{isDone(i) ? ` ✓` : ''}"
          title={s.title}
          onclick={(e) => {
            e.preventDefault();
            go(i);
          }}
        ></a>
      </li>
    {/each}
  </ol>
  <a
    class="step next"
    href={open < scenes.length - 1 ? `#scene-${open + 2}` : after}
    onclick={(e) => {
      if (open === scenes.length - 1) return;
      e.preventDefault();
      go(open + 1);
    }}
  >
    <span>{open < scenes.length - 1 ? m.next : onward}</span> →
  </a>
  <p class="lecture">
    {#if ready && lectures()}
      <button type="button" title={m.presentTitle} onclick={present}>{m.present}</button>
    {/if}
    {#if open === scenes.length - 1}
      <button type="button" onclick={() => print()}>{m.print}</button>
    {/if}
    {#if below}
      <button type="button" class="below" onclick={() => below?.scrollIntoView({ block: 'start' })}>
        {m.toTask} ↓
      </button>
    {/if}
  </p>
  <NotKept {lang} />
</nav>
