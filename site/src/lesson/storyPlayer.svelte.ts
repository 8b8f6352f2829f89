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
  private reached = $state(0);
  /** When the first sentence begins, and when each sentence ends, ns. */
  private readonly begin: number;
  private readonly stops: number[];
  private stage = $state.raw<{ model: Model; show(t: number): void } | null>(null);
  private frame = 0;
  /** Where the learner's own run was when they went back into the story, ns, or 0. */
  private bookmark = 0;

  constructor(name: string, sentences: readonly Sentence[], beginMs: number) {
    this.name = name;
    this.sentences = sentences;
    this.stops = sentences.map((s) => s.until * 1e6);
    this.begin = beginMs * 1e6;
    this.setPlayhead(this.begin);
  }

  get ready(): boolean {
    return this.stage !== null;
  }

  get end(): number {
    return this.stops.at(-1)!;
  }

  /** The index of the current sentence, or -1 after the story. */
  get current(): number {
    return this.stops.findIndex((t) => this.time <= t);
  }

  /** How many sentences have been played to their end. */
  get playedCount(): number {
    return this.stops.filter((t) => t <= this.reached).length;
  }

  /** How many sentences have begun. The later ones would give the surprise away. */
  get revealedCount(): number {
    return 1 + this.stops.filter((t) => t < this.reached).length;
  }

  get finished(): boolean {
    return this.reached >= this.end && !this.interrupted;
  }

  /** The learner has gone back to a part that they have heard. */
  get isReplaying(): boolean {
    return this.time < (this.stops[this.playedCount - 1] ?? 0);
  }

  /** The moment shown is the end of a sentence. */
  get atSentenceEnd(): boolean {
    return this.stops.includes(this.time);
  }

  /** A replay has returned to the learner's run, which hasn't moved since. */
  get atBookmark(): boolean {
    return this.time === this.bookmark;
  }

  /** Connects the story to a stage that shows its run, and finishes the current sentence. */
  attach(model: Model, show: (t: number) => void): void {
    this.stage = { model, show };
    this.interrupted = false;
    this.bookmark = 0;
    if (this.time < this.end) this.play();
  }

  detach(): void {
    this.pause();
    this.stage = null;
  }

  interrupt(): void {
    this.pause();
    this.interrupted = true;
  }

  /** Notes the moment that the stage shows. */
  setPlayhead(time: number): void {
    if (this.interrupted) return;
    this.time = time;
    this.reached = Math.max(this.reached, time);
  }

  /** Plays a sentence from its beginning. */
  playSentence(index: number): void {
    if (this.interrupted) return;
    this.jump(index === 0 ? this.begin : this.stops[index - 1]! + 1);
    this.play();
  }

  /** Moves on by one sentence. Returns false if the story is over. */
  next(): boolean {
    if (this.time >= this.end) return false;

    const { current } = this;
    const following = this.sentences[current + 1];
    // A prediction appears when the sentence before it ends, and a hasty press must not pass it.
    const asks = following?.expect !== undefined && this.revealedCount <= current + 1;
    if (!following || (asks && !this.atSentenceEnd)) this.jump(this.stops[current]!);
    else this.playSentence(current + 1);
    return true;
  }

  /** Shows the end of the previous sentence. Returns false if there is none. */
  back(): boolean {
    if (this.current < 1 || this.interrupted) return false;
    this.jump(this.stops[this.current - 1]!);
    return true;
  }

  skip(): void {
    this.jump(this.end);
  }

  pause(): void {
    cancelAnimationFrame(this.frame);
    this.playing = false;
  }

  /** Plays to the end of the current sentence. */
  play(): void {
    const stop = this.stops[this.current];
    if (!this.stage || stop === undefined) return;
    this.pause();
    if (prefersReducedMotion()) {
      this.show(stop);
      return;
    }

    const stretches = planSegments(this.stage.model, this.time, stop);
    let elapsed = 0;
    let last = Infinity;
    const step = (now: number): void => {
      // A hidden tab gets no frames. Cap the step, so that playback doesn't jump when it returns.
      elapsed += Math.max(0, Math.min(now - last, 100));
      last = now;
      const t = virtualTimeAfter(stretches, elapsed);
      this.show(t);
      this.playing = t < stop;
      if (this.playing) this.frame = requestAnimationFrame(step);
    };
    step(performance.now());
  }

  private jump(t: number): void {
    this.pause();
    this.hasNavigated = true;
    if (this.time > this.end) this.bookmark = this.time;
    this.show(t);
  }

  private show(t: number): void {
    // An action at the story's end would discard the learner's run, so a replay ends where they had got to.
    const moment = t === this.end ? Math.max(t, this.bookmark) : t;
    this.setPlayhead(moment);
    this.stage?.show(moment);
  }
}
