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
  private at = 0;
  /** Tasks and questions whose answer was shown. */
  private readonly answered = new Set<Element>();
  private readonly slides: PresenterHost;

  constructor(slides: PresenterHost) {
    this.slides = slides;
    document.documentElement.classList.add('presenting');
    this.show(0);
  }

  private parts(): HTMLElement[] {
    return [...document.querySelectorAll<HTMLElement>(BLOCK_SELECTOR)];
  }

  /** Shows the open scene up to a part. */
  show(at: number): void {
    this.at = at;
    for (const [i, e] of this.parts().entries()) e.classList.toggle('later', i > at);
    this.parts()[at]?.scrollIntoView({ block: 'center' });
  }

  next(): void {
    const part = this.parts()[this.at];
    if (part?.matches('.narration') && this.slides.moveStory(1)) return;
    if (part?.matches('.task, .question') && !this.answered.has(part)) {
      this.answered.add(part);
      if (part.dataset['task']) this.slides.showSolution(part.dataset['task']);
      for (const input of part.querySelectorAll<HTMLElement>('[data-correct] input')) input.click();
      part.querySelector<HTMLElement>('form button')?.click();
    } else if (this.at + 1 < this.parts().length) this.show(this.at + 1);
    else this.slides.turnPage(1);
  }

  back(): void {
    if (this.parts()[this.at]?.matches('.narration') && this.slides.moveStory(-1)) return;
    if (this.at > 0) this.show(this.at - 1);
    else if (this.slides.turnPage(-1)) this.show(this.parts().length - 1);
  }

  end(): void {
    document.documentElement.classList.remove('presenting');
    for (const e of document.querySelectorAll('.later')) e.classList.remove('later');
  }
}
