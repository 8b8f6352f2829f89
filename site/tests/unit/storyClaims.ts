// Describes the state of a lesson's cluster as short claims about each node, such as "leader" or "term 2". Tests
// compare these true claims with the claims in the `shows` fields of lesson.json. Section 8.2 of
// labs/lessons/FORMAT.md defines the wording.
import { createModel, parseScript, runActions } from '../../src/cluster/session.ts';
import { NodeCards } from '../../src/lesson/nodeCards.ts';
import { parseTimedAction, scriptOf } from '../../src/lesson/scenarios.ts';
import type { Scenario } from '../../src/lesson/schema.ts';
import { formatBytes, formatEntry, nodeName, operationText } from '../../src/player/describe.ts';
import { findPartitions } from '../../src/player/layout.ts';
import type { ClusterState, Model, NodeState } from '../../src/player/model.ts';
import { decodeRaftMessage } from '../../src/player/raftMessage.ts';
import { Kind } from '../../src/player/trace.ts';
import type { Engine } from './engine.ts';

const ROLES = ['up', 'follower', 'pre-candidate', 'candidate', 'leader', 'learner'];

export interface Recording {
  model: Model;
  /** Returns all claims that are true at a time, keyed by a node's name or by "network". */
  claimsAt(ms: number): Record<string, string[]>;
}

/** Runs a scenario to its end. */
export async function recordScenario(engine: Engine, scenario: Scenario): Promise<Recording> {
  const script = parseScript(scriptOf(scenario));
  const model = createModel(script);
  engine.onrecords = (records, now) => model.append(records, now);
  engine.create(scriptOf(scenario));
  await runActions(engine, (scenario.actions ?? []).map(parseTimedAction));

  const changes = parseScript(engine.script()).actions.filter((a) => a.line.startsWith('set '));
  const settings = (t: number): Map<string, string[]> => {
    const lines = changes.filter((a) => a.at <= t).map((a) => a.line);
    return new Map([...script.settings, ...parseScript(lines.join('\n')).settings]);
  };
  const cards = new NodeCards(model, settings, 'en');

  function claimsAt(ms: number): Record<string, string[]> {
    const state = model.stateAfter(model.countAt(ms * 1e6));
    const nodes = state.nodes.map((node, i) => {
      const own = i < model.servers ? serverClaims(model, node) : clientClaims(model, state, i);
      const card = cards.card(scenario.draws ?? [], i, state, ms * 1e6);
      return [nodeName(model, i), [...own, ...card.map((line) => `${line.label}: ${line.value}`)]];
    });
    return { ...Object.fromEntries(nodes), network: networkClaims(model, state) };
  }
  return { model, claimsAt };
}

/**
 * Returns an error message for each declared claim that is false. The parameter `shows` contains the declared claims,
 * such as { 'S0 S1': 'follower, term 2' }. The parameter `claims` contains the true claims about each node.
 */
export function findFalseClaims(shows: Record<string, string>, claims: Record<string, string[]>): string[] {
  return Object.entries(shows).flatMap(([subjects, declared]) =>
    subjects.split(' ').flatMap((subject) => {
      const wrong = declared.split(', ').filter((claim) => !claims[subject]?.includes(claim));
      return wrong.map((claim) => `${subject}: expected "${claim}", found "${claims[subject]?.join(', ')}"`);
    }),
  );
}

function serverClaims(model: Model, n: NodeState): string[] {
  const claims = [n.up ? ROLES[n.role]! : 'down'];
  if (n.up && n.note) claims.push(`${n.note} ${formatBytes(n.noteData)}`.trim());
  // The remaining claims apply only to a server that reports its full Raft state.
  if (!n.full) return claims;

  claims.push(`term ${n.term}`, `vote ${n.vote < 0 ? 'none' : nodeName(model, n.vote)}`);
  claims.push(`log ${n.log.map((e) => formatEntry(e.data) || '-').join('|') || 'empty'}`);
  if (n.log.length > 0) claims.push(`terms ${n.log.map((e) => e.term).join('|')}`);
  if (n.base > 0) claims.push(`snapshot ${n.base}`);
  return [...claims, `commit ${n.commit}`, `applied ${n.applied}`];
}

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

  const violations = model.records.slice(0, state.at).filter((r) => r.kind === Kind.Violation);
  return [...claims, ...violations.map((r) => `violated ${r.name}`)];
}
