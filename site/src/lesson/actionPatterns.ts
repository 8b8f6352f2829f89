// Compares the learner's actions with a step's `do`: labs/lessons/FORMAT.md, section 5.4. A pattern is
// an action in which a class of servers, such as `follower`, may stand for a name.

import { Role } from '../player/trace.ts';
import type { ClusterTracker } from './clusterTracker.ts';
import type { ActionKind } from './schema.ts';

const PLACEHOLDER = /\b(any|leader|staleLeader|follower|candidate|minority|majority|S\d(\|S\d)+)\b/;

/** Returns the kind of an action. For example, `partition` and `cut` both cut links. */
export function actionKind(line: string): ActionKind {
  const verb = line.split(' ')[0]!;
  if (/^(drop|delay|duplicate)/.test(verb)) return 'message';
  return ({ partition: 'cut', healAll: 'heal', work: 'client' }[verb] ?? verb) as ActionKind;
}

export const changesLinks = (line: string): boolean => ['cut', 'heal'].includes(actionKind(line));

/** Whether an action would do nothing now, such as restarting a server that is up. */
export function isNoOp(line: string, tracker: ClusterTracker): boolean {
  if (changesLinks(line)) {
    const next = linksAfter(line, tracker.state.cut, tracker);
    return relevantLinks('healAll', tracker).every((link) => next[link] === tracker.state.cut[link]);
  }
  const [verb, name = ''] = line.split(' ');
  const server = tracker.servers[tracker.nodeIndex(name)];
  if (verb === 'restart') return server!.up;
  if (verb === 'timeOut') return !server!.up || server!.role === Role.Leader;
  if (verb === 'crash') return !server!.up;
  return verb === 'wait';
}

/** Returns the actions that a pattern stands for now. Each class in it stands for a different server. */
export function expandPattern(pattern: string, tracker: ClusterTracker): string[] {
  if (actionKind(pattern) === 'set') return [pattern];
  const placeholder = PLACEHOLDER.exec(pattern)?.[0];
  if (!placeholder) return [pattern];

  const usedNames = pattern.split(/[ ,/]/);
  return tracker.servers.flatMap((_, i) => {
    const name = `S${i + tracker.firstServer}`;
    const fits = placeholder === 'any' || placeholder.split('|').some((c) => tracker.classesOf(i).has(c));
    return fits && !usedNames.includes(name) ? expandPattern(pattern.replace(PLACEHOLDER, name), tracker) : [];
  });
}

/** Whether an action that changes no links is the one that a line of expandPattern asks for. */
export function matchesAction(action: string, pattern: string): boolean {
  const words = action.split(' ');
  const patternWords = pattern.split(' ');
  switch (patternWords[0]) {
    case 'propose':
      // The pattern has no number of commands, and may leave the value open.
      return action.startsWith(`propose ${patternWords[1]} `) && (!patternWords[2] || patternWords[2] === words.slice(3).join(' '));
    case 'client':
      return patternWords.every((word, i) => word === '-' || word === words[i]);
    case 'set':
      return patternWords.every((word, i) => {
        const [min, max] = word.split('..').map(Number);
        return max === undefined
          ? word === words[i]
          : Number(words[i]) >= min! && Number(words[i]) <= max;
      });
    default:
      return action === pattern;
  }
}

/**
 * The links that a step asks the learner to cut or heal. Only the result counts, because one line
 * across the stage does the same as a dozen drags.
 */
export class LinkChangeMatcher {
  private readonly pattern: string;
  private readonly tracker: ClusterTracker;
  /** The links before the learner's first change. */
  private readonly initialLinks: Uint8Array;
  /** What the pattern stood for at that time. The leader may change between two drags. */
  private readonly initialActions: string[];

  constructor(pattern: string, tracker: ClusterTracker) {
    this.pattern = pattern;
    this.tracker = tracker;
    this.initialLinks = tracker.state.cut.slice();
    this.initialActions = expandPattern(pattern, tracker);
  }

  /** Returns how close an action brings the links to the pattern. */
  match(action: string): 'done' | 'partialCut' | 'otherCut' {
    const { tracker, initialLinks } = this;
    const next = linksAfter(action, tracker.state.cut, tracker);
    const links = relevantLinks(this.pattern, tracker);
    const lines = [...this.initialActions, ...expandPattern(this.pattern, tracker)];
    const targets = lines.map((line) => linksAfter(line, initialLinks, tracker));

    if (targets.some((target) => links.every((l) => next[l] === target[l]))) return 'done';
    const partial = targets.some((target) =>
      links.every((l) => next[l] === target[l] || next[l] === initialLinks[l]),
    );
    return partial ? 'partialCut' : 'otherCut';
  }
}

/**
 * Returns the links that matter to a pattern, as indexes of ClusterState.cut. Clients never talk to
 * each other, and a line across the stage has to leave the unnamed ones on some side.
 */
function relevantLinks(pattern: string, tracker: ClusterTracker): number[] {
  const nodes = tracker.state.nodes.length;
  const namedClients = (pattern.match(/C\d/g) ?? []).map((name) => tracker.nodeIndex(name));
  const isRelevant = (node: number): boolean =>
    node < tracker.serverCount || pattern === 'healAll' || namedClients.includes(node);
  return [...tracker.state.cut.keys()].filter((link) => {
    const ends = [Math.floor(link / nodes), link % nodes];
    return ends.every(isRelevant) && ends.some((node) => node < tracker.serverCount);
  });
}

/** Returns the cut links after an action, as wasm/cluster/session/act.go executes it. */
function linksAfter(line: string, before: Uint8Array, tracker: ClusterTracker): Uint8Array {
  const [verb, first = '', second = ''] = line.split(' ');
  const cut = before.slice();
  if (verb === 'healAll') return cut.fill(0);

  const servers = [...tracker.servers.keys()];
  const parseGroup = (names: string): number[] =>
    names.split(',').flatMap((name) => {
      if (name === 'rest') return servers.filter((i) => !first.includes(`S${i + tracker.firstServer}`));
      return name === 'all' ? servers : [tracker.nodeIndex(name)];
    });
  const setLinks = (senders: number[], receivers: number[], isCut: boolean): void => {
    for (const from of senders)
      for (const to of receivers) if (from !== to) cut[from * tracker.state.nodes.length + to] = Number(isCut);
  };
  if (verb !== 'partition') {
    setLinks(parseGroup(first), parseGroup(second), verb === 'cut');
    return cut;
  }

  const sides = first.split('/').map(parseGroup);
  const unlistedServers = servers.filter((i) => !sides.flat().includes(i));
  sides.push(...unlistedServers.map((i) => [i]));
  for (const a of sides) for (const b of sides) setLinks(a, b, a !== b);
  return cut;
}
