// The stage is the picture of the cluster (ClusterView.svelte). It can point out what a narrated sentence or a failure
// is about. A lesson directs it by providing a Stage as a Svelte context, so the components between the lesson and the
// cluster view don't need to know about it.
import { getContext, setContext } from 'svelte';
import type { Layout } from './layout.ts';
import type { ClusterState } from './model.ts';
import type { Scenery } from './scenery.ts';
import type { View } from './stageLayout.ts';

/** A message that is drawn as an arrow with a label, also after it has arrived. */
export interface LabelledMessage {
  id: number;
  from: number;
  to: number;
  /** The sender's term, or 0 if the message has none. */
  term: number;
  lost: boolean;
  /** The label, such as ["store b", "after index 1, term 1?"]. The first line is the main one. */
  lines: string[];
}

/** A position in a server's log. The log may have no entry there. */
export interface LogSlot {
  node: number;
  index: number;
}

/** The parts of the picture that a sentence or a failure is about. */
export interface Spotlight {
  messages: LabelledMessage[];
  slots: LogSlot[];
  /** What happened to a node during the sentence, such as "wins term 2". Node -1 is the cluster as a whole. */
  events: { node: number; lines: string[] }[];
  /** The only client whose operation matters, if there is one. */
  client?: number | undefined;
}

export interface Stage {
  /** The player's name for screen readers, if the page has several players. */
  readonly label: string | undefined;
  /** Whether the space-time diagram zooms out to keep the start of the run in view. */
  readonly showsWholeRun: boolean;
  layOut(cuts: Uint8Array, view: View): Layout;
  scenery(state: ClusterState, t: number, layout: Layout): Scenery;
  /** Returns null unless a sentence is being narrated. */
  spotlight(state: ClusterState): Spotlight | null;
  /** Returns the positions at which to mark the leader's nextIndex for each follower. */
  nextIndexes(state: ClusterState): LogSlot[];
}

const KEY = Symbol('stage');

export const provideStage = (stage: Stage): Stage => setContext(KEY, stage);

/** Returns the enclosing lesson's stage, or undefined outside of a lesson. */
export const getStage = (): Stage | undefined => getContext(KEY);
