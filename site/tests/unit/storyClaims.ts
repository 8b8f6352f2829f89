// Describes a moment of a lesson's cluster in the words of `shows`: labs/lessons/FORMAT.md, section 8.2.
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
  /** Returns all facts at a time in ms, by subject: a node's name, or "network". */
  claimsAt(ms: number): Record<string, string[]>;
}

/** Runs a scenario to its end. */
export async function recordScenario(engine: Engine, scenario: Scenario): Promise<Recording> {
  const head = parseScript(scriptOf(scenario));
  const model = createModel(head);
  engine.onrecords = (records, now) => model.append(records, now);
  engine.create(scriptOf(scenario));
  await runActions(engine, (scenario.actions ?? []).map(parseTimedAction));

  const changes = parseScript(engine.script()).actions.filter((a) => a.line.startsWith('set '));
  const settings = (t: number): Map<string, string[]> => {
    const lines = changes.filter((a) => a.at <= t).map((a) => a.line);
    return new Map([...head.settings, ...parseScript(lines.join('\n')).settings]);
  };
  const drawings = new NodeCards(model, settings, 'en');

  function factsAt(ms: number): Record<string, string[]> {
    const state = model.stateAfter(model.countAt(ms * 1e6));
    const nodes = state.nodes.map((node, i) => {
      const own = i < model.servers ? serverFacts(model, node) : clientFacts(model, state, i);
      const card = drawings.card(scenario.draws ?? [], i, state, ms * 1e6);
      return [nodeName(model, i), [...own, ...card.map((line) => `${line.label}: ${line.value}`)]];
    });
    return { ...Object.fromEntries(nodes), network: networkFacts(model, state) };
  }
  return { model, claimsAt: factsAt };
}

/** Returns a line for each declared fact that isn't true. */
export function findFalseClaims(shows: Record<string, string>, facts: Record<string, string[]>): string[] {
  return Object.entries(shows).flatMap(([subjects, declared]) =>
    subjects.split(' ').flatMap((subject) => {
      const wrong = declared.split(', ').filter((fact) => !facts[subject]?.includes(fact));
      return wrong.map((fact) => `${subject}: expected "${fact}", found "${facts[subject]?.join(', ')}"`);
    }),
  );
}

function serverFacts(model: Model, n: NodeState): string[] {
  const facts = [n.up ? ROLES[n.role]! : 'down'];
  if (n.up && n.note) facts.push(`${n.note} ${formatBytes(n.noteData)}`.trim());
  if (!n.full) return facts;

  facts.push(`term ${n.term}`, `vote ${n.vote < 0 ? 'none' : nodeName(model, n.vote)}`);
  facts.push(`log ${n.log.map((e) => formatEntry(e.data) || '-').join('|') || 'empty'}`);
  if (n.log.length > 0) facts.push(`terms ${n.log.map((e) => e.term).join('|')}`);
  if (n.base > 0) facts.push(`snapshot ${n.base}`);
  return [...facts, `commit ${n.commit}`, `applied ${n.applied}`];
}

function clientFacts(model: Model, state: ClusterState, client: number): string[] {
  const last = [...state.operations.values()].findLast((o) => o.client === client);
  if (!last) return ['idle'];
  return [
    operationText(model, last),
    last.result ? `got ${formatBytes(last.result) || 'nothing'}` : 'waiting',
  ];
}

function networkFacts(model: Model, state: ClusterState): string[] {
  const name = (i: number): string => nodeName(model, i);
  const cut = (from: number, to: number): boolean => state.cut[from * model.nodes + to] === 1;
  const facts = state.cut.includes(1) ? [] : ['healed'];

  const sides = findPartitions(model.servers, cut);
  if (sides.length > 1) facts.push(sides.map((side) => side.map(name).join(' ')).join(' / '));
  for (const a of state.nodes.keys())
    for (const b of state.nodes.keys()) {
      const betweenSides =
        Math.max(a, b) < model.servers && !sides.some((s) => s.includes(a) && s.includes(b));
      if (cut(a, b) && !(betweenSides && cut(b, a))) facts.push(`cut ${name(a)}>${name(b)}`);
    }

  if (state.flights.size === 0) facts.push('quiet');
  for (const { from, to, method, body } of state.flights.values())
    facts.push(`${name(from)}>${name(to)} ${method}${decodeRaftMessage(method, body)?.reject ? ' no' : ''}`);

  const violations = model.records.slice(0, state.at).filter((r) => r.kind === Kind.Violation);
  return [...facts, ...violations.map((r) => `violated ${r.name}`)];
}
