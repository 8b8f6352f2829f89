// Matches the learner's actions against the patterns in a task's checklist. GoalChecker in goals.ts uses it.
//
// An action is a line of text, such as "crash S2". A checklist item (a subgoal) that asks for an action has a pattern
// in its field `do`. A pattern looks like an action, but a placeholder may replace a server's name: "crash follower",
// "restart any" or "timeOut S1|S2". Section 5.4 of labs/lessons/FORMAT.md has the full syntax.
//
// The state of the network is the array ClusterState.cut. Its element from * nodes + to is 1 if the link is cut in
// that direction.

import { Role } from '../player/trace.ts';
import type { ClusterTracker } from './clusterTracker.ts';
import type { ActionKind } from './schema.ts';

/** Matches a placeholder for a server's name in a pattern. */
const PLACEHOLDER = /\b(any|leader|staleLeader|follower|candidate|minority|majority|S\d(\|S\d)+)\b/;

/** Returns the kind of an action. Several verbs can share a kind: `partition` and `cut` are both 'cut'. */
export function actionKind(line: string): ActionKind {
  const verb = line.split(' ')[0]!;
  if (/^(drop|delay|duplicate)/.test(verb)) return 'message';
  return ({ partition: 'cut', healAll: 'heal', work: 'client' }[verb] ?? verb) as ActionKind;
}

/** Reports whether an action cuts or heals network links. */
export const changesLinks = (line: string): boolean => ['cut', 'heal'].includes(actionKind(line));

/** Reports whether an action would have no effect now, such as restarting a server that is up. */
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

/**
 * Replaces the placeholders of a pattern with server names in every way that fits the current state. For example,
 * "crash follower" may give "crash S1" and "crash S2". Each placeholder stands for a different server.
 */
export function expandPattern(pattern: string, tracker: ClusterTracker): string[] {
  if (actionKind(pattern) === 'set') return [pattern];
  const placeholder = PLACEHOLDER.exec(pattern)?.[0];
  if (!placeholder) return [pattern];

  const usedNames = pattern.split(/[ ,/]/);
  return tracker.servers.flatMap((_, i) => {
    const name = `S${i + tracker.firstServer}`;
    const fits = placeholder === 'any' || placeholder.split('|').some((c) => tracker.classesOf(i).has(c));
    return fits && !usedNames.includes(name)
      ? expandPattern(pattern.replace(PLACEHOLDER, name), tracker)
      : [];
  });
}

/**
 * Reports whether an action matches a pattern whose placeholders are already expanded. For actions that change links,
 * use LinkChangeMatcher instead.
 */
export function matchesAction(action: string, pattern: string): boolean {
  const words = action.split(' ');
  const patternWords = pattern.split(' ');

  switch (patternWords[0]) {
    case 'propose':
      // The action is "propose SERVER TIMES VALUE", and the pattern is "propose SERVER [VALUE]".
      return (
        action.startsWith(`propose ${patternWords[1]} `) &&
        (!patternWords[2] || patternWords[2] === words.slice(3).join(' '))
      );
    case 'client':
      // A "-" in the pattern matches any word.
      return patternWords.every((word, i) => word === '-' || word === words[i]);
    case 'set':
      // A value in the pattern can be an inclusive range, such as "101..200".
      return patternWords.every((word, i) => {
        const [min, max] = word.split('..').map(Number);
        return max === undefined ? word === words[i] : Number(words[i]) >= min! && Number(words[i]) <= max;
      });
    default:
      return action === pattern;
  }
}

/**
 * Checks whether the learner cut or healed the links that a subgoal asks for. It compares the resulting network rather
 * than the actions, because one partition has the same effect as a dozen single cuts.
 */
export class LinkChangeMatcher {
  private readonly pattern: string;
  private readonly tracker: ClusterTracker;
  /** A copy of ClusterState.cut from before the learner's first change. */
  private readonly initialLinks: Uint8Array;
  /**
   * The actions that fit the pattern before the learner changed the first link. They stay acceptable even if the
   * servers' roles change. For example, a new leader may be elected while the learner is still cutting the old
   * leader's links one by one.
   */
  private readonly initialActions: string[];

  constructor(pattern: string, tracker: ClusterTracker) {
    this.pattern = pattern;
    this.tracker = tracker;
    this.initialLinks = tracker.state.cut.slice();
    this.initialActions = expandPattern(pattern, tracker);
  }

  /**
   * Compares the network after an action with the network that the pattern asks for. Returns 'done' if they are equal,
   * 'partialCut' if some changes are still missing, and 'otherCut' if a wrong link was changed.
   */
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
 * Returns the links to compare for a pattern, as indexes into ClusterState.cut.
 *
 * Links between two clients are ignored, because clients never talk to each other. A client's links to the servers
 * count only if the pattern names that client or is "healAll". A learner who draws a partition has to put every client
 * on some side, and that choice must not count as a mistake.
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

/** Returns a copy of ClusterState.cut with an action applied. It mirrors wasm/internal/session/act.go. */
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
      for (const to of receivers)
        if (from !== to) cut[from * tracker.state.nodes.length + to] = Number(isCut);
  };

  if (verb !== 'partition') {
    setLinks(parseGroup(first), parseGroup(second), verb === 'cut');
    return cut;
  }

  // A partition looks like "S0,S1/S2,S3". Each unlisted server is isolated from all other servers.
  const sides = first.split('/').map(parseGroup);
  const unlistedServers = servers.filter((i) => !sides.flat().includes(i));
  sides.push(...unlistedServers.map((i) => [i]));
  for (const a of sides) for (const b of sides) setLinks(a, b, a !== b);
  return cut;
}
