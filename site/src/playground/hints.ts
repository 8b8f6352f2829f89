// The playground's hints, which lead to the story of the old leader: a leader is cut off and accepts a write, the
// majority elects another leader and commits another write, and after healing, the old leader's entry is replaced.
//
// A hint depends only on the cluster's state, so it also fits after an undo, a jump in time, or a shared link.
import { findSides } from '../player/layout.ts';
import { type ClusterState, leadersOf, type Model, type NodeState } from '../player/model.ts';

/** The next step of the story. `old` is the ID of the old leader, and `leader` that of the majority's leader. */
export type Hint =
  | { step: 'writeToOld' | 'awaitElection'; old: number }
  | { step: 'writeToNew' | 'awaitCommit' | 'heal' | 'awaitReplacement'; old: number; leader: number };

const lastIndex = (n: NodeState): number => n.base + n.log.length;
const termAt = (n: NodeState, index: number): number | undefined =>
  index === n.base ? n.baseTerm : n.log[index - n.base - 1]?.term;

/** Returns the next step towards a replaced entry, or undefined if the cluster isn't on the way there. */
export function findHint(model: Model, state: ClusterState): Hint | undefined {
  const { nodes } = state;
  const isCut = (from: number, to: number): boolean => state.cut[from * model.nodes + to] === 1;
  const majority = findSides(model.servers, isCut)
    .map((side) => side.filter((i) => nodes[i]!.up))
    .find((side) => side.length > model.servers / 2);
  // With a cut link inside the majority, an election or a commit might never succeed.
  if (!majority || majority.some((i) => majority.some((j) => i !== j && isCut(i, j)))) return undefined;

  const leaders = leadersOf(state, model.servers);
  // A shared run may change the membership. A majority of the servers then proves nothing.
  if (leaders.some((i) => model.members(i, nodes[i]!).join() !== String(model.servers))) return undefined;

  // A leader of an earlier term steps down as soon as it hears from the majority.
  const newestTerm = Math.max(...majority.map((i) => nodes[i]!.term));
  const leader = leaders.find((i) => majority.includes(i) && nodes[i]!.term === newestTerm);
  const old = leaders.find((i) => !majority.includes(i));
  if (old === undefined) {
    if (leader === undefined) return undefined;
    const outdated = majority.find((i) => conflicts(nodes[i]!, nodes[leader]!));
    return outdated === undefined ? undefined : { step: 'awaitReplacement', old: outdated, leader };
  }

  // An entry that reached the majority's side before the cut may still be committed.
  const index = lastIndex(nodes[old]!);
  const isLost =
    index > nodes[old]!.commit &&
    majority.every((i) => termAt(nodes[i]!, index) !== termAt(nodes[old]!, index));
  if (!isLost) return { step: 'writeToOld', old };
  if (leader === undefined) return { step: 'awaitElection', old };

  const n = nodes[leader]!;
  if (termAt(n, n.commit) === n.term) return { step: 'heal', old, leader };
  return { step: termAt(n, lastIndex(n)) === n.term ? 'awaitCommit' : 'writeToNew', old, leader };
}

/** Reports whether a server has an entry at an index where the leader has committed another one. */
function conflicts(server: NodeState, leader: NodeState): boolean {
  return server.log.some(({ term }, i) => {
    const index = server.base + i + 1;
    // The leader no longer has the terms of the earlier entries in its snapshot.
    return index >= leader.base && index <= leader.commit && termAt(leader, index) !== term;
  });
}
