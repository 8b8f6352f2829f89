<script lang="ts">
  // The navigation bar below a lesson's text: "Back", "Next", and a marker for each page. All pages are already in the
  // HTML, and this component chooses the visible one. Without JavaScript, they appear one below the other. CSS classes
  // and URL fragments call a page a "scene".
  //
  // A page consists of blocks: paragraphs, questions, tasks and stories. A story is a narrated animation, and "Next"
  // steps through its sentences before turning the page.
  import { onMount, tick } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { focusText } from '../base/focusText.ts';
  import type { Lang } from '../base/lang.ts';
  import { showAnswer } from '../base/showAnswer.ts';
  import StorageWarning from '../progress/StorageWarning.svelte';
  import { storedProgress } from '../progress/storedProgress.svelte.ts';
  import { showLinkedQuestion } from './linkedQuestion.ts';
  import { lessonMessages } from './messages.ts';
  import { findPageByHash, findResumePage, type Page } from './pages.ts';
  import { BLOCK_SELECTOR, Presenter } from './presenter.ts';
  import { lessonState } from './state.svelte.ts';

  interface Props {
    lang: Lang;
    /** The name of the lesson's folder. */
    lesson: string;
    pages: Page[];
    /** The targets of "Back" on the first page and of "Next" on the last page. */
    previousHref: string;
    nextHref: string;
    /** The text that replaces "Next" on the last page. */
    nextLabel: string;
  }
  let { lang, lesson, pages, previousHref, nextHref, nextLabel }: Props = $props();

  const m = $derived(lessonMessages(lang));
  let ready = $state(false);
  let pageIndex = $state(0);
  /** Element i is true if the learner left page i with "Next". This is not stored across reloads. */
  const pagesRead = $state<boolean[]>([]);
  /** Returns the IDs of a page's required tasks and questions that the learner has solved. */
  const solvedOn = (page: Page): string[] => page.required.filter((id) => storedProgress.isDone(lesson, id));
  const requiredCount = $derived(pages.flatMap((s) => s.required).length);
  const doneCount = $derived(ready ? pages.flatMap(solvedOn).length : 0);

  const pageHash = (i: number): string => `#scene-${pages[i]!.anchors[0]}`;
  const storyUnfinished = $derived(ready && lessonState.story !== null && !lessonState.story.finished);

  /**
   * Reports whether page i is marked as done. A page without tasks and questions is done once the learner has read it,
   * solved something on a later page, or finished the lesson.
   */
  function isDone(i: number): boolean {
    if (!ready) return false;
    const solved = (id: string): boolean => storedProgress.isDone(lesson, id);
    const ids = [...pages[i]!.tasks, ...pages[i]!.questions];
    if (ids.length > 0) return ids.every(solved);
    return (
      pagesRead[i] === true ||
      doneCount === requiredCount ||
      pages.slice(i).some((s) => solvedOn(s).length > 0)
    );
  }

  /** Shows page i without changing the URL. If `atTask` is true, the page's story is skipped. */
  function showPage(i: number, atTask = false): void {
    remindedBlocks.clear();
    reminder = null;
    pageIndex = i;

    const sections = document.querySelectorAll<HTMLElement>('[data-scene]');
    for (const [k, s] of sections.entries()) s.classList.toggle('open', k === i);
    sections[i]?.parentElement?.scrollTo(0, 0);
    void lessonState.openPage(pages[i]!, atTask);
  }

  /** Selects the unanswered predictions, tasks and questions. Challenges are optional, so they are left out. */
  const UNANSWERED = '.narration fieldset, .task:not([data-over], .challenge), .question:not(.done)';
  /**
   * The unanswered blocks that the "Next" button already pointed out. The learner gets only one reminder for each
   * question or prediction.
   */
  const remindedBlocks = new Set<Element>();
  /**
   * The unanswered block that the "Next" button is pointing out, or null. During a reminder, the button's label is
   * "Skip".
   */
  let reminder = $state.raw<HTMLElement | null>(null);
  const reminderText = $derived(
    reminder ? (reminder.querySelector('.steps') ? m.openTask : m.openQuestion) : '',
  );
  const sentence = $derived(lessonState.story?.current);
  $effect(() => {
    // Reading these values reruns the effect, so any progress of the learner clears the reminder.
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

  /** The distance in pixels that scrolling leaves above unread text. */
  const SCROLL_OVERLAP = 16;

  /** Focuses a block and scrolls it into view. */
  async function reveal(block: HTMLElement): Promise<void> {
    await tick();
    focusText(block);
    // On a phone, there is only room for a prediction's question and choices.
    await showAnswer(() => [block.querySelector('.prediction fieldset') ?? block]);
  }

  /**
   * Scrolls to the first text that extends below the visible part of the page. Text after the block `limit` doesn't
   * count. Returns false if there is no such text.
   */
  function showUnreadText(limit: Element | undefined): boolean {
    const pane = document.querySelector('.lesson > .text')!;
    const view = pane.getBoundingClientRect();
    const end = limit?.getBoundingClientRect().top ?? Infinity;
    const texts = pane.querySelectorAll<HTMLElement>(
      '.lesson-scene.open :is(.words > *, .sentence[aria-current])',
    );
    const unread = [...texts].find((text) => {
      const { height, top, bottom } = text.getBoundingClientRect();
      return height > 0 && bottom > view.bottom + 1 && top < end;
    });
    if (!unread) return false;

    // Bring the start of the text to the top. If it is there already, the text is taller than the pane.
    const toStart = unread.getBoundingClientRect().top - view.top - SCROLL_OVERLAP;
    const before = pane.scrollTop;
    pane.scrollBy(0, toStart > SCROLL_OVERLAP ? toStart : view.height - 2 * SCROLL_OVERLAP);
    if (pane.scrollTop <= before) return false;

    focusText(unread);
    return true;
  }

  /**
   * Handles "Next": shows unread text, or else points out an unanswered block, or else advances the story, or else
   * turns the page. Returns false at the end of the lesson.
   */
  function next(): boolean {
    const skipped = reminder;
    reminder = null;

    // The learner pressed "Skip" at a task. Stay on this page if text follows the task, because that text explains the
    // task's result.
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
        block.offsetParent !== null &&
        (block.matches('.task') || !remindedBlocks.has(block)) &&
        block !== skipped,
    );
    // On the summary, the button names its target, such as "Code it", so it must lead there at once.
    const isSummary = pageIndex === pages.length - 1;
    if (!isSummary && !lessonState.story?.isReplaying && showUnreadText(unanswered)) return true;

    if (unanswered && !lessonState.story?.isReplaying) {
      remindedBlocks.add(unanswered);
      reminder = unanswered;
      void reveal(unanswered);
      return true;
    }

    const storyAdvanced = lessonState.advanceStory();
    if (storyAdvanced) return true;

    pagesRead[pageIndex] = true;
    return turnPage(1);
  }

  /** Goes to the story's previous sentence, or else to the previous page. Returns false at the lesson's start. */
  const back = (): boolean => lessonState.story?.back() || turnPage(-1);

  function turnPage(by: 1 | -1, atTask = false): boolean {
    if (!pages[pageIndex + by]) return false;
    goToPage(pageIndex + by, atTask);
    return true;
  }

  /**
   * The element of the active task, while the learner has to scroll down to see the task. Otherwise undefined. The
   * button "To the task" scrolls to this element.
   */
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
        taskBelowView =
          taskBounds.bottom > rootBounds!.bottom + 40 && taskBounds.top > rootBounds!.top + 40
            ? task
            : undefined;
      },
      { root: task.closest('.text'), threshold: Array.from({ length: 21 }, (_, n) => n / 20) },
    );
    observer.observe(task);
    return () => observer.disconnect();
  });

  function goToPage(i: number, atTask = false): void {
    history.replaceState(null, '', pageHash(i));
    showPage(i, atTask);
    focusPage();
  }

  /**
   * Moves the focus to the start of the page's text. The text precedes the navigation bar in the DOM, so a keyboard
   * user would otherwise have to tab through the whole cluster view to reach the text.
   */
  function focusPage(): void {
    if (presenter) {
      presenter.show(0);
      return;
    }
    const texts = document.querySelectorAll<HTMLElement>(
      '.lesson-scene.open :is(h2, h3, .words > *, .sentence, legend)',
    );
    focusText(
      [...texts].find((text) => text.offsetParent) ?? document.querySelector<HTMLElement>('.lesson > .text'),
    );
  }

  /** The slide-by-slide presentation, while a teacher uses "Present". */
  let presenter = $state.raw<Presenter | null>(null);

  function present(): void {
    presenter = new Presenter({
      showSolution: (id) =>
        void lessonState.restartTask(lessonState.lesson!.tasks.find((t) => t.id === id)!, true),
      moveStory: (by) => (by > 0 ? lessonState.advanceStory() : (lessonState.story?.back() ?? false)),
      // Going back shows the end of the previous page, so that page's story is skipped.
      turnPage: (by) => turnPage(by, by < 0),
    });
    (document.activeElement as HTMLElement | null)?.blur();
  }

  /** Makes the arrow keys act like "Next" and "Back", except in elements that use these keys, such as inputs. */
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

  /** Returns the index of the page that the URL fragment names, or -1. */
  function linkedPage(): number {
    const named = findPageByHash(pages, location.hash);
    if (named >= 0) return named;

    // Search results link to the ID of a heading.
    const isLinked = (heading: Element): boolean => `#${encodeURI(heading.id)}` === location.hash;
    const sections = [...document.querySelectorAll('[data-scene]')];
    return sections.findIndex((s) => [...s.querySelectorAll('h2, h3')].some(isLinked));
  }

  /** Opens the page that the URL's fragment names. By default, a returning learner continues where they stopped. */
  function openFromUrl(): void {
    const linked = linkedPage();
    const skipsStory =
      pages[linked]?.tasks.some((id) => location.hash === `#task-${id}`) ||
      pages[linked]?.questions.some((id) => location.hash === `#question-${id}`);
    showPage(pages[linked] ? linked : findResumePage(pages, solvedOn), skipsStory);
  }

  function followLink(): void {
    // A link such as "Skip to content" names no page, and must not reset the story or the task.
    if (location.hash !== '' && linkedPage() < 0) return;
    openFromUrl();
    focusPage();
    showLinkedQuestion();
  }

  onMount(() => {
    const stopWatching = storedProgress.watchProgress();
    ready = true;
    openFromUrl();
    showLinkedQuestion();
    return stopWatching;
  });
</script>

<svelte:window onkeydown={onKey} onhashchange={followLink} />

<nav
  class="scenes not-content"
  aria-label={m.lessonProgress}
  data-pagefind-ignore
  data-done={ready ? doneCount : undefined}
  data-ready={ready || undefined}
>
  <p class="reminder">{reminderText}</p>
  <Announce text={reminderText} />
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
          class={{
            optional: s.tasks.length > 0 && s.required.length === 0,
            done: isDone(i),
            open: ready && pageIndex === i,
          }}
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
    class={['step next', { now: storyUnfinished && !reminder }]}
    href={pageIndex < pages.length - 1 ? pageHash(pageIndex + 1) : nextHref}
    onclick={(e) => {
      if (next()) e.preventDefault();
    }}
  >
    <span>{reminder ? m.skip : pageIndex < pages.length - 1 ? m.next : nextLabel}</span> →
  </a>
  <p class="lecture">
    {#if ready}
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
