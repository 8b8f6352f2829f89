// Plays a story: labs/lessons/FORMAT.md, section 8. The cluster has run the whole script before the page
// shows it, so the moment shown determines the current sentence.
import type { Model } from '../player/model.ts';
import type { Sentence } from './schema.ts';
import { planSegments, virtualTimeAfter } from './storyTiming.ts';

export const prefersReducedMotion = (): boolean => matchMedia('(prefers-reduced-motion: reduce)').matches;

export class StoryPlayer {
  /** The name of its script. */
  readonly name: string;
  readonly sentences: readonly Sentence[];
  /** The moment shown, ns. */
  time = $state(0);
  playing = $state(false);
  /** The learner has acted in the middle of the story, so the run no longer follows it. */
  interrupted = $state(false);
  /** The learner has moved on from the first sentence. Until then, the text must not scroll. */
  hasNavigated = $state(false);
  /** The learner's predictions: the index of the choice, by the index of the sentence. */
  predictions = $state<Record<number, number>>({});

  /** The latest moment that was shown. */
  private furthestTime = $state(0);
  /** When the first sentence begins, and when each sentence ends, ns. */
  private readonly startTime: number;
  private readonly sentenceEnds: number[];
  private view = $state.raw<{ model: Model; show(t: number): void } | null>(null);
  private frameRequest = 0;
  /** Where the learner's own run was when they went back into the story, ns, or 0. */
  private bookmark = 0;

  constructor(name: string, sentences: readonly Sentence[], beginMs: number) {
    this.name = name;
    this.sentences = sentences;
    this.sentenceEnds = sentences.map((s) => s.until * 1e6);
    this.startTime = beginMs * 1e6;
    this.setPlayhead(this.startTime);
  }

  get ready(): boolean {
    return this.view !== null;
  }

  get end(): number {
    return this.sentenceEnds.at(-1)!;
  }

  /** The index of the current sentence, or -1 after the story. */
  get current(): number {
    return this.sentenceEnds.findIndex((t) => this.time <= t);
  }

  /** How many sentences have been played to their end. */
  get playedCount(): number {
    return this.sentenceEnds.filter((t) => t <= this.furthestTime).length;
  }

  /** How many sentences have begun. The later ones would give the surprise away. */
  get revealedCount(): number {
    return 1 + this.sentenceEnds.filter((t) => t < this.furthestTime).length;
  }

  get finished(): boolean {
    return this.furthestTime >= this.end && !this.interrupted;
  }

  /** The learner has gone back to a part that they have heard. */
  get isReplaying(): boolean {
    return this.time < (this.sentenceEnds[this.playedCount - 1] ?? 0);
  }

  /** The moment shown is the end of a sentence. */
  get atSentenceEnd(): boolean {
    return this.sentenceEnds.includes(this.time);
  }

  /** A replay has returned to the learner's run, which hasn't moved since. */
  get atBookmark(): boolean {
    return this.time === this.bookmark;
  }

  /** Connects the story to a stage that shows its run, and finishes the current sentence. */
  attach(model: Model, show: (t: number) => void): void {
    this.view = { model, show };
    this.interrupted = false;
    this.bookmark = 0;
    if (this.time < this.end) this.play();
  }

  detach(): void {
    this.pause();
    this.view = null;
  }

  interrupt(): void {
    this.pause();
    this.interrupted = true;
  }

  /** Notes the moment that the stage shows. */
  setPlayhead(time: number): void {
    if (this.interrupted) return;
    this.time = time;
    this.furthestTime = Math.max(this.furthestTime, time);
  }

  /** Plays a sentence from its beginning. */
  playSentence(index: number): void {
    if (this.interrupted) return;
    this.jump(index === 0 ? this.startTime : this.sentenceEnds[index - 1]! + 1);
    this.play();
  }

  /** Moves on by one sentence. Returns false if the story is over. */
  next(): boolean {
    if (this.time >= this.end) return false;

    const { current } = this;
    const following = this.sentences[current + 1];
    // A prediction appears when the sentence before it ends, and a hasty press must not pass it.
    const hasNewPrediction = following?.expect !== undefined && this.revealedCount <= current + 1;
    if (!following || (hasNewPrediction && !this.atSentenceEnd)) this.jump(this.sentenceEnds[current]!);
    else this.playSentence(current + 1);
    return true;
  }

  /** Shows the end of the previous sentence. Returns false if there is none. */
  back(): boolean {
    if (this.current < 1 || this.interrupted) return false;
    this.jump(this.sentenceEnds[this.current - 1]!);
    return true;
  }

  skip(): void {
    this.jump(this.end);
  }

  pause(): void {
    cancelAnimationFrame(this.frameRequest);
    this.playing = false;
  }

  /** Plays to the end of the current sentence. */
  play(): void {
    const sentenceEnd = this.sentenceEnds[this.current];
    if (!this.view || sentenceEnd === undefined) return;
    this.pause();
    if (prefersReducedMotion()) {
      this.show(sentenceEnd);
      return;
    }

    const segments = planSegments(this.view.model, this.time, sentenceEnd);
    let elapsed = 0;
    let last = Infinity;
    const onFrame = (now: number): void => {
      // A hidden tab gets no frames. Cap the step, so that playback doesn't jump when it returns.
      elapsed += Math.max(0, Math.min(now - last, 100));
      last = now;
      const t = virtualTimeAfter(segments, elapsed);
      this.show(t);
      this.playing = t < sentenceEnd;
      if (this.playing) this.frameRequest = requestAnimationFrame(onFrame);
    };
    onFrame(performance.now());
  }

  private jump(t: number): void {
    this.pause();
    this.hasNavigated = true;
    if (this.time > this.end) this.bookmark = this.time;
    this.show(t);
  }

  private show(t: number): void {
    // An action at the story's end would discard the learner's run, so a replay ends where they had got to.
    const time = t === this.end ? Math.max(t, this.bookmark) : t;
    this.setPlayhead(time);
    this.view?.show(time);
  }
}
