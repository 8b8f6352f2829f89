<script lang="ts">
  // Turns a lesson's sections into scenes: one is open, the others are cells in a row.
  // Without JavaScript all sections stand one below the other.
  import { onMount, tick } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { isLectureModeEnabled } from './lectureMode.ts';
  import { lessonMessages } from './messages.ts';
  import { findPageByHash, type Page } from './pages.ts';
  import { BLOCK_SELECTOR, Presenter } from './presenter.ts';
  import StorageWarning from './StorageWarning.svelte';
  import { lessonState } from './state.svelte.ts';

  interface Props {
    lang: Lang;
    lesson: string;
    pages: Page[];
    /** The pages before and after this lesson. */
    previousHref: string;
    nextHref: string;
    /** The text of the link to the page after it. */
    nextLabel: string;
  }
  let { lang, lesson, pages, previousHref, nextHref, nextLabel }: Props = $props();

  const m = $derived(lessonMessages(lang));
  let ready = $state(false);
  let open = $state(0);
  /** The pages that the learner has read to their end during this visit. */
  let read = $state<boolean[]>([]);
  const all = $derived(pages.flatMap((s) => s.required));
  const done = $derived(ready ? all.filter((id) => lessonState.isDone(lesson, id)).length : 0);

  const address = (i: number): string => `#scene-${pages[i]!.anchors[0]}`;
  const telling = $derived(ready && lessonState.story !== null && !lessonState.story.finished);

  /** A page with nothing to solve is done once it is read, or once the learner has got past it. */
  function isDone(i: number): boolean {
    if (!ready) return false;
    const solved = (id: string): boolean => lessonState.isDone(lesson, id);
    const ids = [...pages[i]!.tasks, ...pages[i]!.questions];
    if (ids.length > 0) return ids.every(solved);
    return read[i] === true || done === all.length || pages.slice(i).some((s) => s.required.some(solved));
  }

  function show(i: number, atTask = false): void {
    pointedOut.clear();
    reminder = null;
    open = i;
    const sections = document.querySelectorAll<HTMLElement>('[data-scene]');
    for (const [k, s] of sections.entries()) s.classList.toggle('open', k === i);
    sections[i]?.parentElement?.scrollTo(0, 0);
    void lessonState.openPage(pages[i]!, atTask);
  }

  /** Selects what the page still asks of the learner. A challenge is optional. */
  const UNANSWERED = '.narration fieldset, .task:not([data-over], .challenge), .question:not(.done)';
  /** "Next" stops once at each of these. */
  const pointedOut = new Set<Element>();
  /** The one at which "Next" has just stopped. */
  let reminder = $state.raw<HTMLElement | null>(null);
  const sentence = $derived(lessonState.story?.current);
  $effect(() => {
    // Any answer or action ends the reminder.
    void [
      done,
      sentence,
      lessonState.predictions,
      lessonState.completedSubgoals,
      lessonState.watchedTasks,
      lessonState.skippedTasks,
      lessonState.rewound,
    ];
    reminder = null;
  });

  async function reveal(part: HTMLElement): Promise<void> {
    await tick();
    part.tabIndex = -1;
    part.focus({ preventScroll: true });
    part.scrollIntoView({ block: 'nearest' });
  }

  /** Does what "Next" means at this point. Returns false at the end of the lesson. */
  function next(): boolean {
    const skipped = reminder;
    reminder = null;

    // The text after a task explains its result, so skipping the task leads to that text.
    if (skipped?.matches('.task:not([data-over])')) {
      const parts = [...document.querySelectorAll<HTMLElement>(BLOCK_SELECTOR)];
      const following = parts[parts.indexOf(skipped) + 1];
      skipped.querySelector<HTMLElement>('.skip')?.click();
      if (following) {
        void reveal(following);
        return true;
      }
    }

    const unanswered = [
      ...document.querySelectorAll<HTMLElement>(`.lesson-scene.open :is(${UNANSWERED})`),
    ].find(
      (part) =>
        part.offsetParent !== null && (part.matches('.task') || !pointedOut.has(part)) && part !== skipped,
    );
    if (unanswered && !lessonState.story?.isReplaying) {
      pointedOut.add(unanswered);
      reminder = unanswered;
      void reveal(unanswered);
      return true;
    }

    if (lessonState.advanceStory()) return true;
    read[open] = true;
    return turn(1);
  }

  /** Goes back by a sentence or a page. Returns false at the beginning of the lesson. */
  const back = (): boolean => lessonState.story?.back() || turn(-1);

  function turn(by: 1 | -1, atTask = false): boolean {
    if (!pages[open + by]) return false;
    go(open + by, atTask);
    return true;
  }

  /** The task under way, while the text above it pushes it out of view. */
  let below = $state<Element>();
  $effect(() => {
    below = undefined;
    const task =
      ready &&
      !lessonState.goalReached &&
      !telling &&
      document.querySelector(`[data-task="${lessonState.task?.id}"]`);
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

  function go(i: number, atTask = false): void {
    history.replaceState(null, '', address(i));
    show(i, atTask);
    focusText();
  }

  /** The text comes before the links, so Tab would reach it only after the whole cluster. */
  function focusText(): void {
    if (presenter) presenter.show(0);
    else document.querySelector<HTMLElement>('.lesson > .text')?.focus({ preventScroll: true });
  }

  let presenter = $state.raw<Presenter | null>(null);

  function present(): void {
    presenter = new Presenter({
      showSolution: (id) =>
        void lessonState.restartTask(lessonState.lesson!.tasks.find((t) => t.id === id)!, true),
      moveStory: (by) => (by > 0 ? lessonState.advanceStory() : (lessonState.story?.back() ?? false)),
      // Going back leads to the end of a page, which is after its story.
      turnPage: (by) => turn(by, by < 0),
    });
    (document.activeElement as HTMLElement | null)?.blur();
  }

  /** The arrow keys act like "Next" and "Back", except where they already have a meaning. */
  function arrow(e: KeyboardEvent): void {
    const modified = e.altKey || e.ctrlKey || e.metaKey || e.shiftKey || e.repeat;
    if (modified || (e.target as Element).closest('input, select, textarea, pre, dialog, .figure16')) return;
    if (e.key === 'ArrowRight') next();
    else if (e.key === 'ArrowLeft') back();
  }

  function key(e: KeyboardEvent): void {
    if (e.defaultPrevented) return;
    if (!presenter) {
      arrow(e);
      return;
    }
    if (e.key === 'ArrowRight' || e.key === 'PageDown') presenter.next();
    else if (e.key === 'ArrowLeft' || e.key === 'PageUp') presenter.back();
    else if (e.key === 'Escape') {
      presenter.end();
      presenter = null;
    } else return;
    e.preventDefault();
  }

  /** Returns the page that the address names, or -1. The search links to a page's heading. */
  function linkedPage(): number {
    const named = findPageByHash(pages, location.hash);
    if (named >= 0) return named;

    const isLinked = (heading: Element): boolean => `#${encodeURI(heading.id)}` === location.hash;
    const sections = [...document.querySelectorAll('[data-scene]')];
    return sections.findIndex((s) => [...s.querySelectorAll('h2, h3')].some(isLinked));
  }

  function fromAddress(): void {
    const n = linkedPage();
    const stopped = pages.findIndex((s) => s.required.some((id) => !lessonState.isDone(lesson, id)));
    const begun = all.some((id) => lessonState.isDone(lesson, id));
    show(
      pages[n] ? n : begun ? Math.max(0, stopped) : 0,
      pages[n]?.tasks.some((id) => location.hash === `#task-${id}`),
    );
  }

  function followLink(): void {
    // A link such as "Skip to content" names no page, and must not end the story or the try.
    if (location.hash !== '' && linkedPage() < 0) return;
    fromAddress();
    focusText();
  }

  onMount(() => {
    const forget = lessonState.watchProgress();
    ready = true;
    fromAddress();
    addEventListener('hashchange', followLink);
    return () => {
      removeEventListener('hashchange', followLink);
      forget();
    };
  });
</script>

<svelte:window onkeydown={key} />

<nav
  class="scenes not-content"
  aria-label={m.lessonProgress}
  data-pagefind-ignore
  data-done={ready ? done : undefined}
  data-ready={ready || undefined}
>
  <p class="reminder" role="status">
    {reminder ? (reminder.querySelector('.steps') ? m.openTask : m.openQuestion) : ''}
  </p>
  <a
    class="step"
    href={open > 0 ? address(open - 1) : previousHref}
    onclick={(e) => {
      if (back()) e.preventDefault();
    }}
  >
    ← <span>{m.back}</span>
  </a>
  <ol>
    {#each pages as s, i (i)}
      <li>
        <a
          href={address(i)}
          class:optional={s.tasks.length > 0 && s.required.length === 0}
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
    class:now={telling && !reminder}
    href={open < pages.length - 1 ? address(open + 1) : nextHref}
    onclick={(e) => {
      if (next()) e.preventDefault();
    }}
  >
    <span>{reminder ? m.skip : open < pages.length - 1 ? m.next : nextLabel}</span> →
  </a>
  <p class="lecture">
    {#if ready && isLectureModeEnabled()}
      <button type="button" title={m.presentTitle} onclick={present}>{m.present}</button>
    {/if}
    {#if open === pages.length - 1}
      <button type="button" onclick={() => print()}>{m.print}</button>
    {/if}
    {#if below}
      <button type="button" class="below" onclick={() => below?.scrollIntoView({ block: 'start' })}>
        {m.toTask} ↓
      </button>
    {/if}
  </p>
  <StorageWarning {lang} />
</nav>
