// The action that a learner is invited to do next.

import type { TimedAction } from '../cluster/session.ts';
import { nodeName } from '../player/describe.ts';
import { type ClusterState, leadersOf, type Model } from '../player/model.ts';

/** The node that an action is about, or -1. */
export function targetNodeOf(line: string, state: ClusterState, model: Model): number {
  const name = line
    .split(/[ ,/]/)
    .slice(1)
    .find((word) => word !== 'all');
  return resolveNode(name ?? '', state, model);
}

/** An action with the servers' names in the place of their roles. */
export function resolveRoles(line: string, state: ClusterState, model: Model): string {
  return line.replace(/\b(leader|oldLeader|follower\d+|down\d+)\b/g, (role) => {
    const node = resolveNode(role, state, model);
    return node < 0 ? role : nodeName(model, node);
  });
}

/** The node with this name or role at a moment, or -1. */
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

/** How many of a solution's actions were done, in their order. Others may have come in between. */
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

/** Whether two actions do the same to the same nodes; what they propose or write doesn't matter. */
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
    // One follower is as good as another.
    const up = state.nodes[node]?.up;
    if (name.startsWith('down')) return up === false;
    if (name.startsWith('follower')) return up === true && node !== resolveNode('leader', state, model);
    return node === resolveNode(name, state, model);
  });
}
