// Describes the picture of a cluster as short claims about each node, such as "leader" or "term 2". In lesson.json, a
// story's sentence and a task each state their last picture in these words. Section 8.2 of labs/lessons/FORMAT.md
// defines them.
import { resolveRoles } from '../interactive/suggestedAction.ts';
import { formatBytes, formatEntry, nodeName, operationText } from '../player/describe.ts';
import { findPartitions } from '../player/layout.ts';
import { type ClusterState, leadersOf, type Model, type NodeState } from '../player/model.ts';
import { decodeRaftMessage } from '../player/raftMessage.ts';
import { Kind } from '../player/trace.ts';

const ROLES = ['up', 'follower', 'pre-candidate', 'candidate', 'leader', 'learner'];

/** The claims that lesson.json declares, such as { 'S0 S1': 'follower, term 2' }. */
export type Picture = Record<string, string>;

/** The claims that are true, keyed by a node's name or by "network". */
export type Facts = Record<string, string[]>;

export function factsOf(model: Model, state: ClusterState): Facts {
  const nodes = state.nodes.map((node, i) => [
    nodeName(model, i),
    i < model.servers ? serverClaims(model, state, node) : clientClaims(model, state, i),
  ]);
  return { ...Object.fromEntries(nodes), network: networkClaims(model, state) };
}

/** Returns a description of each claim of the picture that is false. The picture's subjects must be keys of `facts`. */
export function findFalseClaims(picture: Picture, facts: Facts): string[] {
  return Object.entries(picture).flatMap(([subjects, declared]) =>
    subjects.split(' ').flatMap((subject) => {
      const wrong = declared.split(', ').filter((claim) => !facts[subject]?.includes(claim));
      return wrong.map((claim) => `${subject}: expected "${claim}", found "${facts[subject]?.join(', ')}"`);
    }),
  );
}

/** Like findFalseClaims, for the cluster at time t. A subject may also be a role such as "leader", or "running". */
export function findFalseClaimsAt(picture: Picture, model: Model, t: number): string[] {
  const state = model.stateAfter(model.countAt(t));
  const facts = factsOf(model, state);
  const running = state.nodes.slice(0, model.servers).flatMap((n, i) => (n.up ? [nodeName(model, i)] : []));
  return Object.entries(picture).flatMap(([subjects, claims]) => {
    const names = resolveRoles(subjects, state, model).replace('running', running.join(' '));
    return findFalseClaims({ [names]: claims }, facts);
  });
}

function serverClaims(model: Model, state: ClusterState, n: NodeState): string[] {
  const claims = [n.up ? ROLES[n.role]! : 'down'];
  if (n.up && n.note) claims.push(`${n.note} ${formatBytes(n.noteData)}`.trim());
  // The remaining claims apply only to a server that reports its full Raft state.
  if (!n.full) return claims;

  claims.push(`term ${n.term}`, `vote ${n.vote < 0 ? 'none' : nodeName(model, n.vote)}`);
  claims.push(`log ${n.log.map((e) => formatEntry(e.data) || '-').join('|') || 'empty'}`);
  if (n.log.length > 0) claims.push(`terms ${n.log.map((e) => e.term).join('|')}`);
  if (n.base > 0) claims.push('snapshot', `snapshot ${n.base}`);
  claims.push(`commit ${n.commit}`, `applied ${n.applied}`);

  // A task may leave the choice of servers and commands to the learner, so these claims name neither.
  const leader = state.nodes[leadersOf(state, model.servers)[0] ?? -1];
  if (state.nodes.every((other) => other.term <= n.term)) claims.push('highest term');
  if (leader && lastEntryOf(n) === lastEntryOf(leader)) claims.push("leader's log");
  if (n.applied === n.base + n.log.length) claims.push('all applied');
  return claims;
}

/** Returns the index and the term of a log's last entry. By Log Matching, they identify the whole log. */
const lastEntryOf = ({ base, baseTerm, log }: NodeState): string =>
  `${base + log.length}/${log.at(-1)?.term ?? baseTerm}`;

/** Reports whether two logs have different entries at the same index. */
const conflict = (a: NodeState, b: NodeState): boolean =>
  a.log.some(({ term }, i) => (b.log[a.base + i - b.base]?.term ?? term) !== term);

function clientClaims(model: Model, state: ClusterState, client: number): string[] {
  const last = [...state.operations.values()].findLast((o) => o.client === client);
  if (!last) return ['idle'];
  return [
    operationText(model, last),
    last.result ? `got ${formatBytes(last.result) || 'nothing'}` : 'waiting',
  ];
}

function networkClaims(model: Model, state: ClusterState): string[] {
  const name = (i: number): string => nodeName(model, i);
  const cut = (from: number, to: number): boolean => state.cut[from * model.nodes + to] === 1;
  const claims = state.cut.includes(1) ? [] : ['healed'];

  const sides = findPartitions(model.servers, cut);
  if (sides.length > 1) claims.push(sides.map((side) => side.map(name).join(' ')).join(' / '));
  for (const a of state.nodes.keys())
    for (const b of state.nodes.keys()) {
      const betweenSides =
        Math.max(a, b) < model.servers && !sides.some((s) => s.includes(a) && s.includes(b));
      if (cut(a, b) && !(betweenSides && cut(b, a))) claims.push(`cut ${name(a)}>${name(b)}`);
    }

  if (state.flights.size === 0) claims.push('quiet');
  for (const { from, to, method, body } of state.flights.values())
    claims.push(`${name(from)}>${name(to)} ${method}${decodeRaftMessage(method, body)?.reject ? ' no' : ''}`);

  const servers = state.nodes.slice(0, model.servers);
  claims.push(`leaders ${leadersOf(state, model.servers).length}`);
  claims.push(`different logs ${new Set(servers.map(lastEntryOf)).size}`);
  if (servers.some((a) => servers.some((b) => conflict(a, b)))) claims.push('logs conflict');

  const violations = model.records.slice(0, state.at).filter((r) => r.kind === Kind.Violation);
  return [...claims, ...violations.map((r) => `violated ${r.name}`)];
}
