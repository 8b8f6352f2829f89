// Shows a scene part by part, for lectures. Each step needs one key.

/** Selects the paragraphs, stories, tasks and questions of the open scene. */
export const BLOCK_SELECTOR =
  '.lesson-scene.open :is(.words > :not(h2), .narration, .task, .question, .figure16)';

export interface PresenterHost {
  /** Shows how a task can be solved. */
  showSolution(task: string): void;
  /** Moves the story by a sentence; returns false if there is none. */
  moveStory(by: 1 | -1): boolean;
  /** Goes to the beginning of the next or previous scene; returns false if there is none. */
  turnPage(by: 1 | -1): boolean;
}

export class Presenter {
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

  /** Shows the open scene up to a part. */
  show(blockIndex: number): void {
    this.blockIndex = blockIndex;
    for (const [i, e] of this.blocks().entries()) e.classList.toggle('later', i > blockIndex);
    this.blocks()[blockIndex]?.scrollIntoView({ block: 'center' });
  }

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
    for (const e of document.querySelectorAll('.later')) e.classList.remove('later');
  }
}
