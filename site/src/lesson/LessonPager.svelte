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
  let pageIndex = $state(0);
  /** The pages that the learner has read to their end during this visit. */
  let pagesRead = $state<boolean[]>([]);
  const requiredIds = $derived(pages.flatMap((s) => s.required));
  const doneCount = $derived(ready ? requiredIds.filter((id) => lessonState.isDone(lesson, id)).length : 0);

  const pageHash = (i: number): string => `#scene-${pages[i]!.anchors[0]}`;
  const storyUnfinished = $derived(ready && lessonState.story !== null && !lessonState.story.finished);

  /** A page with nothing to solve is done once it is read, or once the learner has got past it. */
  function isDone(i: number): boolean {
    if (!ready) return false;
    const solved = (id: string): boolean => lessonState.isDone(lesson, id);
    const ids = [...pages[i]!.tasks, ...pages[i]!.questions];
    if (ids.length > 0) return ids.every(solved);
    return pagesRead[i] === true || doneCount === requiredIds.length || pages.slice(i).some((s) => s.required.some(solved));
  }

  function showPage(i: number, atTask = false): void {
    remindedBlocks.clear();
    reminder = null;
    pageIndex = i;
    const sections = document.querySelectorAll<HTMLElement>('[data-scene]');
    for (const [k, s] of sections.entries()) s.classList.toggle('open', k === i);
    sections[i]?.parentElement?.scrollTo(0, 0);
    void lessonState.openPage(pages[i]!, atTask);
  }

  /** Selects what the page still asks of the learner. A challenge is optional. */
  const UNANSWERED = '.narration fieldset, .task:not([data-over], .challenge), .question:not(.done)';
  /** "Next" stops once at each of these. */
  const remindedBlocks = new Set<Element>();
  /** The one at which "Next" has just stopped. */
  let reminder = $state.raw<HTMLElement | null>(null);
  const sentence = $derived(lessonState.story?.current);
  $effect(() => {
    // Any answer or action ends the reminder.
    void [
      doneCount,
      sentence,
      lessonState.predictions,
      lessonState.completedSubgoals,
      lessonState.watchedTasks,
      lessonState.skippedTasks,
      lessonState.rewound,
    ];
    reminder = null;
  });

  async function reveal(block: HTMLElement): Promise<void> {
    await tick();
    block.tabIndex = -1;
    block.focus({ preventScroll: true });
    block.scrollIntoView({ block: 'nearest' });
  }

  /** Does what "Next" means at this point. Returns false at the end of the lesson. */
  function next(): boolean {
    const skipped = reminder;
    reminder = null;

    // The text after a task explains its result, so skipping the task leads to that text.
    if (skipped?.matches('.task:not([data-over])')) {
      const blocks = [...document.querySelectorAll<HTMLElement>(BLOCK_SELECTOR)];
      const following = blocks[blocks.indexOf(skipped) + 1];
      skipped.querySelector<HTMLElement>('.skip')?.click();
      if (following) {
        void reveal(following);
        return true;
      }
    }

    const unanswered = [
      ...document.querySelectorAll<HTMLElement>(`.lesson-scene.open :is(${UNANSWERED})`),
    ].find(
      (block) =>
        block.offsetParent !== null && (block.matches('.task') || !remindedBlocks.has(block)) && block !== skipped,
    );
    if (unanswered && !lessonState.story?.isReplaying) {
      remindedBlocks.add(unanswered);
      reminder = unanswered;
      void reveal(unanswered);
      return true;
    }

    if (lessonState.advanceStory()) return true;
    pagesRead[pageIndex] = true;
    return turnPage(1);
  }

  /** Goes back by a sentence or a page. Returns false at the beginning of the lesson. */
  const back = (): boolean => lessonState.story?.back() || turnPage(-1);

  function turnPage(by: 1 | -1, atTask = false): boolean {
    if (!pages[pageIndex + by]) return false;
    goToPage(pageIndex + by, atTask);
    return true;
  }

  /** The task under way, while the text above it pushes it out of view. */
  let taskBelowView = $state<Element>();
  $effect(() => {
    taskBelowView = undefined;
    const task =
      ready &&
      !lessonState.goalReached &&
      !storyUnfinished &&
      document.querySelector(`[data-task="${lessonState.task?.id}"]`);
    if (!task) return;
    const observer = new IntersectionObserver(
      (entries) => {
        const { boundingClientRect: taskBounds, rootBounds } = entries.at(-1)!;
        taskBelowView = taskBounds.bottom > rootBounds!.bottom + 40 && taskBounds.top > rootBounds!.top + 40 ? task : undefined;
      },
      { root: task.closest('.text'), threshold: Array.from({ length: 21 }, (_, n) => n / 20) },
    );
    observer.observe(task);
    return () => observer.disconnect();
  });

  function goToPage(i: number, atTask = false): void {
    history.replaceState(null, '', pageHash(i));
    showPage(i, atTask);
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
      turnPage: (by) => turnPage(by, by < 0),
    });
    (document.activeElement as HTMLElement | null)?.blur();
  }

  /** The arrow keys act like "Next" and "Back", except where they already have a meaning. */
  function onArrowKey(e: KeyboardEvent): void {
    const modified = e.altKey || e.ctrlKey || e.metaKey || e.shiftKey || e.repeat;
    if (modified || (e.target as Element).closest('input, select, textarea, pre, dialog, .figure16')) return;
    if (e.key === 'ArrowRight') next();
    else if (e.key === 'ArrowLeft') back();
  }

  function onKey(e: KeyboardEvent): void {
    if (e.defaultPrevented) return;
    if (!presenter) {
      onArrowKey(e);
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

  function openFromUrl(): void {
    const linked = linkedPage();
    const firstUnfinished = pages.findIndex((s) => s.required.some((id) => !lessonState.isDone(lesson, id)));
    const hasProgress = requiredIds.some((id) => lessonState.isDone(lesson, id));
    showPage(
      pages[linked] ? linked : hasProgress ? Math.max(0, firstUnfinished) : 0,
      pages[linked]?.tasks.some((id) => location.hash === `#task-${id}`),
    );
  }

  function followLink(): void {
    // A link such as "Skip to content" names no page, and must not end the story or the try.
    if (location.hash !== '' && linkedPage() < 0) return;
    openFromUrl();
    focusText();
  }

  onMount(() => {
    const stopWatching = lessonState.watchProgress();
    ready = true;
    openFromUrl();
    addEventListener('hashchange', followLink);
    return () => {
      removeEventListener('hashchange', followLink);
      stopWatching();
    };
  });
</script>

<svelte:window onkeydown={onKey} />

<nav
  class="scenes not-content"
  aria-label={m.lessonProgress}
  data-pagefind-ignore
  data-done={ready ? doneCount : undefined}
  data-ready={ready || undefined}
>
  <p class="reminder" role="status">
    {reminder ? (reminder.querySelector('.steps') ? m.openTask : m.openQuestion) : ''}
  </p>
  <a
    class="step"
    href={pageIndex > 0 ? pageHash(pageIndex - 1) : previousHref}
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
          href={pageHash(i)}
          class:optional={s.tasks.length > 0 && s.required.length === 0}
          class:done={isDone(i)}
          class:open={ready && pageIndex === i}
          aria-current={ready && pageIndex === i ? 'step' : undefined}
          aria-label="{s.title}{isDone(i) ? ` ✓` : ''}"
          title={s.title}
          onclick={(e) => {
            e.preventDefault();
            goToPage(i);
          }}
        ></a>
      </li>
    {/each}
  </ol>
  <a
    class="step next"
    class:now={storyUnfinished && !reminder}
    href={pageIndex < pages.length - 1 ? pageHash(pageIndex + 1) : nextHref}
    onclick={(e) => {
      if (next()) e.preventDefault();
    }}
  >
    <span>{reminder ? m.skip : pageIndex < pages.length - 1 ? m.next : nextLabel}</span> →
  </a>
  <p class="lecture">
    {#if ready && isLectureModeEnabled()}
      <button type="button" title={m.presentTitle} onclick={present}>{m.present}</button>
    {/if}
    {#if pageIndex === pages.length - 1}
      <button type="button" onclick={() => print()}>{m.print}</button>
    {/if}
    {#if taskBelowView}
      <button type="button" class="below" onclick={() => taskBelowView?.scrollIntoView({ block: 'start' })}>
        {m.toTask} ↓
      </button>
    {/if}
  </p>
  <StorageWarning {lang} />
</nav>
