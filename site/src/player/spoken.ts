// Puts into words for a screen reader what the player only draws, or abbreviates in a caption.

import { nodeName } from './describe.ts';
import { findSides } from './layout.ts';
import type { PlayerMessages } from './messages.ts';
import type { Mark, Model } from './model.ts';
import { eventCaption } from './playback.ts';
import { Kind } from './trace.ts';

/** Returns a list such as "S1, S2, and S3". */
function listNodes(m: PlayerMessages, model: Model, nodes: number[]): string {
  return new Intl.ListFormat(m.lang).format(nodes.map((i) => nodeName(model, i)));
}

/** Sorts the servers whose link with `node` is cut by the direction of the cut. `cut` is ClusterState.cut. */
function findCutServers(model: Model, cut: Uint8Array, node: number) {
  const others = [...Array(model.servers).keys()].filter((i) => i !== node);
  const sendsTo = (i: number): boolean => !cut[node * model.nodes + i];
  const receivesFrom = (i: number): boolean => !cut[i * model.nodes + node];
  return {
    both: others.filter((i) => !sendsTo(i) && !receivesFrom(i)),
    outgoing: others.filter((i) => !sendsTo(i) && receivesFrom(i)),
    incoming: others.filter((i) => sendsTo(i) && !receivesFrom(i)),
  };
}

/** Returns the phrases about the cut links of a node, such as "cut off from S3 and S4". */
export function describeCuts(m: PlayerMessages, model: Model, cut: Uint8Array, node: number): string[] {
  const servers = findCutServers(model, cut, node);
  return (['both', 'outgoing', 'incoming'] as const)
    .filter((direction) => servers[direction].length > 0)
    .map((direction) => m.cuts[direction](listNodes(m, model, servers[direction])));
}

/** Describes the partitions and all other cuts between servers. Returns '' if there are none. */
export function describeNetwork(m: PlayerMessages, model: Model, cut: Uint8Array): string {
  const list = (nodes: number[]): string => listNodes(m, model, nodes);
  const groups = findSides(model.servers, (a, b) => cut[a * model.nodes + b] === 1);
  const sentences = groups.length > 1 ? [m.dividedInto(groups.map(list))] : [];

  for (const group of groups) {
    for (const node of group) {
      const name = nodeName(model, node);
      const { both, outgoing } = findCutServers(model, cut, node);
      const withinGroup = both.filter((i) => i > node && group.includes(i));
      if (withinGroup.length > 0) sentences.push(m.isCutOff(name, list(withinGroup)));
      if (outgoing.length > 0) sentences.push(`${name} ${m.cuts.outgoing(list(outgoing))}`);
    }
  }
  return sentences.map((sentence) => sentence + m.stop).join(' ');
}

/** Returns the caption of a key event for speech. `isBrief` omits the explanation, except that of a violation. */
export function spokenCaption(m: PlayerMessages, model: Model, keyEvent: Mark, isBrief: boolean): string {
  const kind = model.record(keyEvent.at)?.kind;
  if (!keyEvent.cause && (kind === Kind.Cut || kind === Kind.Heal)) {
    const network = describeNetwork(m, model, model.stateAfter(keyEvent.at + 1).cut);
    if (network) return network;
  }

  const { what, why } = eventCaption(m, model, keyEvent);
  const sentence = what + missingStop(m, what);
  return isBrief && keyEvent.kind !== 'broken' ? sentence : `${sentence} ${why}`.trimEnd();
}

/** Returns the full stop that `text` needs to be a sentence, or ''. */
export function missingStop(m: PlayerMessages, text: string): string {
  return /[\p{L}\p{N}”)）]$/u.test(text) ? m.stop : '';
}
