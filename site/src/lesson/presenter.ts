// Presents a lesson like slides, for lectures: each key press reveals one more block of the page. LessonPager.svelte
// creates a Presenter when the teacher presses "Present".

/** Selects the blocks of the open page: paragraphs, stories, tasks, questions and the chart. */
export const BLOCK_SELECTOR =
  '.lesson-scene.open :is(.words > :not(h2), .narration, .task, .question, .figure16)';

/** The operations that the Presenter needs from the lesson page. */
export interface PresenterHost {
  /** Plays the solution of the task with this ID. */
  showSolution(task: string): void;
  /** Moves the story to its next or previous sentence. Returns false if there is no such sentence. */
  moveStory(by: 1 | -1): boolean;
  /** Opens the next or previous page. Returns false if there is no such page. */
  turnPage(by: 1 | -1): boolean;
}

export class Presenter {
  /** The index of the last visible block on the open page. */
  private blockIndex = 0;
  /** Tasks and questions whose answer was shown. */
  private readonly answered = new Set<Element>();
  private readonly host: PresenterHost;

  constructor(host: PresenterHost) {
    this.host = host;
    document.documentElement.classList.add('presenting');
    this.show(0);
  }

  private blocks(): HTMLElement[] {
    return [...document.querySelectorAll<HTMLElement>(BLOCK_SELECTOR)];
  }

  /** Shows the blocks up to and including `blockIndex`, and hides the rest. */
  show(blockIndex: number): void {
    this.blockIndex = blockIndex;
    // A class would get lost, because Svelte rewrites the classes of a task or question whenever its state changes.
    for (const [i, e] of this.blocks().entries()) e.toggleAttribute('data-later', i > blockIndex);
    this.blocks()[blockIndex]?.scrollIntoView({ block: 'center' });
  }

  /**
   * Advances the presentation. If the current block is a story, this plays its next sentence. If the block is a task
   * or question, this shows its answer. Once the block has nothing more to show, the next block or page appears.
   */
  next(): void {
    const block = this.blocks()[this.blockIndex];
    if (block?.matches('.narration') && this.host.moveStory(1)) return;

    if (block?.matches('.task, .question') && !this.answered.has(block)) {
      this.answered.add(block);
      if (block.dataset['task']) this.host.showSolution(block.dataset['task']);
      for (const input of block.querySelectorAll<HTMLElement>('[data-correct] input')) input.click();
      block.querySelector<HTMLElement>('form button')?.click();
    } else if (this.blockIndex + 1 < this.blocks().length) this.show(this.blockIndex + 1);
    else this.host.turnPage(1);
  }

  back(): void {
    if (this.blocks()[this.blockIndex]?.matches('.narration') && this.host.moveStory(-1)) return;
    if (this.blockIndex > 0) this.show(this.blockIndex - 1);
    else if (this.host.turnPage(-1)) this.show(this.blocks().length - 1);
  }

  end(): void {
    document.documentElement.classList.remove('presenting');
    for (const e of document.querySelectorAll('[data-later]')) e.removeAttribute('data-later');
  }
}
