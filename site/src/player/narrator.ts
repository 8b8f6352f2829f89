// Speaks a cluster's events to a screen reader. A cluster produces captions faster than they can be spoken, and a
// screen reader would queue them all. So the narrator waits until its last text has probably been spoken, and keeps
// only the latest text of each topic meanwhile.

/** The time that a screen reader needs at its default rate. A Chinese character is a whole syllable. */
const MS_PER_LETTER = 70;
const MS_PER_SYLLABLE = 250;
/** The silence after each text, in which the learner hears the rest of the page. */
const GAP_MS = 1000;

function speakingMs(text: string): number {
  const syllables = text.match(/\p{Script=Han}/gu)?.length ?? 0;
  return syllables * MS_PER_SYLLABLE + (text.length - syllables) * MS_PER_LETTER;
}

export class Narrator {
  private readonly isListening: () => boolean;
  private readonly speak: (text: string) => void;
  /** The texts that wait for their turn, by topic, oldest first. */
  private readonly waiting = new Map<string, string>();
  /** The text that is probably being spoken, or ''. */
  private current = '';
  private timer: ReturnType<typeof setTimeout> | undefined;

  /** `isListening` reports whether the learner attends to the cluster. Otherwise, all texts are dropped. */
  constructor(isListening: () => boolean, speak: (text: string) => void) {
    this.isListening = isListening;
    this.speak = speak;
  }

  /** Speaks `text` in its turn. A later text of the same topic replaces it, and any text replaces one without a topic. */
  tell(text: string, topic = ''): void {
    if (!text || text === this.current || !this.isListening()) return;

    this.waiting.delete('');
    this.waiting.delete(topic);
    this.waiting.set(topic, text);
    if (!this.current) this.speakWaiting();
  }

  /** Speaks `text` now, after the waiting texts that have a topic. It is for the answer to a key press. */
  tellNow(text: string, topic = ''): void {
    this.tell(text, topic);
    if (this.waiting.size > 0) this.speakWaiting();
  }

  close(): void {
    clearTimeout(this.timer);
  }

  private speakWaiting(): void {
    clearTimeout(this.timer);
    this.current = this.isListening() ? [...this.waiting.values()].join(' ') : '';
    this.waiting.clear();
    if (!this.current) return;

    this.speak(this.current);
    this.timer = setTimeout(() => this.speakWaiting(), speakingMs(this.current) + GAP_MS);
  }
}
