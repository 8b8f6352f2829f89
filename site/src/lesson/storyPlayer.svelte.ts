// Plays a story, which is a narrated animation in a lesson. Each sentence covers an interval of a scripted run
// (section 8 of labs/lessons/FORMAT.md). The cluster runs the whole script first, and StoryPlayer then only moves the
// playhead through the finished run. The current sentence is derived from the playhead, and storyTiming.ts chooses the
// speed. Times are virtual and in ns, unless noted.
import type { Model } from '../player/model.ts';
import type { Sentence } from './schema.ts';
import { planSegments, virtualTimeAfter } from './storyTiming.ts';

export const prefersReducedMotion = (): boolean => matchMedia('(prefers-reduced-motion: reduce)').matches;

export class StoryPlayer {
  /** The key of the story's script in Lesson.scripts. */
  readonly name: string;
  readonly sentences: readonly Sentence[];
  /** The virtual time at the playhead. */
  time = $state(0);
  playing = $state(false);
  /** Whether the learner acted in the middle of the story, so that the run no longer matches the sentences. */
  interrupted = $state(false);
  /** Whether the learner moved to a sentence or skipped the story. The text scrolls automatically only after that. */
  hasNavigated = $state(false);
  /** The index of the choice that the learner predicted, by sentence index. */
  predictions = $state<Record<number, number>>({});

  /** The latest virtual time that the playhead ever reached. */
  private furthestTime = $state(0);
  /** The time at which the first sentence begins. */
  private readonly startTime: number;
  private readonly sentenceEnds: number[];
  /** The attached cluster view: its run, and a function that moves its playhead. Null while detached. */
  private view = $state.raw<{ model: Model; show(t: number): void } | null>(null);
  private frameRequest = 0;
  /**
   * If the learner reached the story's end and then replayed a sentence, this is the time to return to afterward.
   * Otherwise it is 0.
   */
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

  /** Returns the virtual times at which a sentence begins and ends. */
  spanOf(index: number): { from: number; until: number } {
    return { from: this.sentenceEnds[index - 1] ?? this.startTime, until: this.sentenceEnds[index]! };
  }

  /** The number of sentences that were played to their end. */
  get playedCount(): number {
    return this.sentenceEnds.filter((t) => t <= this.furthestTime).length;
  }

  /** The number of sentences that have begun. The later ones stay hidden, because they give away the outcome. */
  get revealedCount(): number {
    return 1 + this.sentenceEnds.filter((t) => t < this.furthestTime).length;
  }

  get finished(): boolean {
    return this.furthestTime >= this.end && !this.interrupted;
  }

  /** Whether the playhead is back in a sentence that was already played. */
  get isReplaying(): boolean {
    return this.time < (this.sentenceEnds[this.playedCount - 1] ?? 0);
  }

  /** Whether the playhead is exactly at the end of a sentence. */
  get atSentenceEnd(): boolean {
    return this.sentenceEnds.includes(this.time);
  }

  /** Whether the learner just finished replaying the story, so that the playhead is back where it was before. */
  get atBookmark(): boolean {
    return this.time === this.bookmark;
  }

  /** Connects the story to a cluster view, and plays to the end of the current sentence. */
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

  /** Records the time that the cluster view shows. It doesn't move the view. */
  setPlayhead(time: number): void {
    if (this.interrupted) return;
    this.time = time;
    this.furthestTime = Math.max(this.furthestTime, time);
  }

  /** Plays a sentence from its beginning, which is 1 ns after the end of the previous sentence. */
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
    // A sentence may first ask the learner for a prediction. That question appears only when the previous sentence
    // ends. If the learner presses "Next" earlier, only jump to the end of the current sentence, so that the question
    // isn't skipped.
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
      // `elapsed` is in real ms. A hidden tab gets no frames, so count at most 100 ms per frame. Otherwise the story
      // would jump ahead when the tab becomes visible again.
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
    // The cluster may already be running while the playhead is still exactly at the story's end. That position needs a
    // bookmark too, or the learner's next action would not resume the cluster.
    if (this.time >= this.end && t < this.time) this.bookmark = this.time;
    this.show(t);
  }

  private show(t: number): void {
    // When a replay reaches the story's end, return to where the learner was before the replay (the bookmark).
    // Otherwise the learner's next action would happen in the past, and would discard everything after the story.
    const time = t === this.end ? Math.max(t, this.bookmark) : t;
    this.setPlayhead(time);
    this.view?.show(time);
  }
}
