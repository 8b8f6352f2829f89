// Helpers for suggesting the next action of a lesson's task. A task's solution is a list of actions such as "crash
// leader". An action refers to a node by name (S0, C1) or by one of these roles:
// - leader: the running leader with the highest term.
// - oldLeader: the running leader with the lowest term, if there are several leaders.
// - followerN: the Nth running server other than the leader, counting from 1.
// - downN: the Nth crashed server, counting from 1.

import type { TimedAction } from '../cluster/session.ts';
import { nodeName } from '../player/describe.ts';
import { type ClusterState, leadersOf, type Model } from '../player/model.ts';

/** Returns the ID of the first node that an action names, or -1. For "cut all S2", that node is S2. */
export function targetNodeOf(line: string, state: ClusterState, model: Model): number {
  const name = line
    .split(/[ ,/]/)
    .slice(1)
    .find((word) => word !== 'all');
  return resolveNode(name ?? '', state, model);
}

/** Replaces the roles in an action with server names. A role that no server has in `state` stays unchanged. */
export function resolveRoles(line: string, state: ClusterState, model: Model): string {
  return line.replace(/\b(leader|oldLeader|follower\d+|down\d+)\b/g, (role) => {
    const node = resolveNode(role, state, model);
    return node < 0 ? role : nodeName(model, node);
  });
}

/** Returns the ID of the node that has the given name or role in `state`, or -1. */
export function resolveNode(name: string, state: ClusterState, model: Model): number {
  const { servers } = model;
  const [, kind, number] = /^(\D+)(\d*)$/.exec(name) ?? [];
  const n = Number(number || 1) - 1;
  const all = state.nodes.slice(0, servers);
  const leaders = leadersOf(state, servers);
  const nonLeaders = (up: boolean): number[] =>
    all.flatMap((s, i) => (s.up === up && i !== leaders[0] ? [i] : []));

  switch (kind) {
    case 'S':
    case 'C':
      return state.nodes.findIndex((_, i) => nodeName(model, i) === name);
    case 'leader':
      return leaders[0] ?? -1;
    case 'oldLeader':
      return leaders.length > 1 ? leaders.at(-1)! : -1;
    case 'follower':
      return nonLeaders(true)[n] ?? -1;
    case 'down':
      return nonLeaders(false)[n] ?? -1;
    default:
      return -1;
  }
}

/** Returns how many of the solution's actions the learner performed in order. Unrelated actions are ignored. */
export function countCompletedActions(
  solution: readonly { line: string }[],
  done: readonly TimedAction[],
  model: Model,
): number {
  let n = 0;
  for (const { at, line } of done) {
    const wanted = solution[n]?.line;
    if (wanted === undefined) break;
    const before = model.stateAfter(model.countAt(at - 1));
    if (isEquivalentAction(wanted.split(' '), line.split(' '), before, model)) n++;
  }
  return n;
}

/**
 * Reports whether an action of the learner (`done`) counts as an action of the solution (`wanted`). Both parameters
 * are lists of words. The verbs and the nodes must match, but proposed or written values may differ. Two "partition"
 * actions always match, regardless of their groups.
 */
function isEquivalentAction(wanted: string[], done: string[], state: ClusterState, model: Model): boolean {
  const sameWord = (i: number): boolean => wanted[i] === done[i];
  if (!sameWord(0)) return false;
  if (wanted[0] === 'partition') return true;
  if (wanted[0] === 'set') return sameWord(1);
  if (wanted[0] === 'client') return sameWord(1) && sameWord(2);

  return wanted.slice(1, 3).every((name, i) => {
    if (!/^(leader|oldLeader|follower\d+|down\d+)$/.test(name))
      return !/^[SC]\d/.test(name) || sameWord(i + 1);
    const node = resolveNode(done[i + 1] ?? '', state, model);
    // Ignore the number in a role: any follower matches "follower1", and any crashed server matches "down1".
    const up = state.nodes[node]?.up;
    if (name.startsWith('down')) return up === false;
    if (name.startsWith('follower')) return up === true && node !== resolveNode('leader', state, model);
    return node === resolveNode(name, state, model);
  });
}
