// Compares the learner's actions with a step's `do`: labs/lessons/FORMAT.md, section 5.4. A pattern is
// an action in which a class of servers, such as `follower`, may stand for a name.

import { Role } from '../player/trace.ts';
import type { ClusterTracker } from './clusterTracker.ts';
import type { ActionKind } from './schema.ts';

const CHOICE = /\b(any|leader|staleLeader|follower|candidate|minority|majority|S\d(\|S\d)+)\b/;

/** Returns the kind of an action. For example, `partition` and `cut` both cut links. */
export function actionKind(line: string): ActionKind {
  const verb = line.split(' ')[0]!;
  if (/^(drop|delay|duplicate)/.test(verb)) return 'message';
  return ({ partition: 'cut', healAll: 'heal', work: 'client' }[verb] ?? verb) as ActionKind;
}

export const changesLinks = (line: string): boolean => ['cut', 'heal'].includes(actionKind(line));

/** Whether an action would do nothing now, such as restarting a server that is up. */
export function isNoOp(line: string, world: ClusterTracker): boolean {
  if (changesLinks(line)) {
    const next = linksAfter(line, world.state.cut, world);
    return linksOf('healAll', world).every((link) => next[link] === world.state.cut[link]);
  }
  const [verb, name = ''] = line.split(' ');
  const server = world.servers[world.nodeIndex(name)];
  if (verb === 'restart') return server!.up;
  if (verb === 'timeOut') return !server!.up || server!.role === Role.Leader;
  if (verb === 'crash') return !server!.up;
  return verb === 'wait';
}

/** Returns the actions that a pattern stands for now. Each class in it stands for a different server. */
export function expandPattern(pattern: string, world: ClusterTracker): string[] {
  if (actionKind(pattern) === 'set') return [pattern];
  const choice = CHOICE.exec(pattern)?.[0];
  if (!choice) return [pattern];

  const taken = pattern.split(/[ ,/]/);
  return world.servers.flatMap((_, i) => {
    const name = `S${i + world.firstServer}`;
    const fits = choice === 'any' || choice.split('|').some((c) => world.classesOf(i).has(c));
    return fits && !taken.includes(name) ? expandPattern(pattern.replace(CHOICE, name), world) : [];
  });
}

/** Whether an action that changes no links is the one that a line of expandPattern asks for. */
export function matchesAction(done: string, wanted: string): boolean {
  const words = done.split(' ');
  const asked = wanted.split(' ');
  switch (asked[0]) {
    case 'propose':
      // The pattern has no number of commands, and may leave the value open.
      return done.startsWith(`propose ${asked[1]} `) && (!asked[2] || asked[2] === words.slice(3).join(' '));
    case 'client':
      return asked.every((word, i) => word === '-' || word === words[i]);
    case 'set':
      return asked.every((word, i) => {
        const [least, most] = word.split('..').map(Number);
        return most === undefined
          ? word === words[i]
          : Number(words[i]) >= least! && Number(words[i]) <= most;
      });
    default:
      return done === wanted;
  }
}

/**
 * The links that a step asks the learner to cut or heal. Only the result counts, because one line
 * across the stage does the same as a dozen drags.
 */
export class LinkChangeMatcher {
  private readonly pattern: string;
  private readonly world: ClusterTracker;
  /** The links before the learner's first change. */
  private readonly start: Uint8Array;
  /** What the pattern stood for at that time. The leader may change between two drags. */
  private readonly lines: string[];

  constructor(pattern: string, world: ClusterTracker) {
    this.pattern = pattern;
    this.world = world;
    this.start = world.state.cut.slice();
    this.lines = expandPattern(pattern, world);
  }

  /** Returns how close an action brings the links to the pattern. */
  match(done: string): 'done' | 'partialCut' | 'otherCut' {
    const { world, start } = this;
    const next = linksAfter(done, world.state.cut, world);
    const links = linksOf(this.pattern, world);
    const lines = [...this.lines, ...expandPattern(this.pattern, world)];
    const targets = lines.map((line) => linksAfter(line, start, world));

    if (targets.some((target) => links.every((l) => next[l] === target[l]))) return 'done';
    const partial = targets.some((target) =>
      links.every((l) => next[l] === target[l] || next[l] === start[l]),
    );
    return partial ? 'partialCut' : 'otherCut';
  }
}

/**
 * Returns the links that matter to a pattern, as indexes of ClusterState.cut. Clients never talk to
 * each other, and a line across the stage has to leave the unnamed ones on some side.
 */
function linksOf(pattern: string, world: ClusterTracker): number[] {
  const nodes = world.state.nodes.length;
  const named = (pattern.match(/C\d/g) ?? []).map((name) => world.nodeIndex(name));
  const matters = (node: number): boolean =>
    node < world.serverCount || pattern === 'healAll' || named.includes(node);
  return [...world.state.cut.keys()].filter((link) => {
    const ends = [Math.floor(link / nodes), link % nodes];
    return ends.every(matters) && ends.some((node) => node < world.serverCount);
  });
}

/** Returns the cut links after an action, as wasm/cluster/session/act.go executes it. */
function linksAfter(line: string, before: Uint8Array, world: ClusterTracker): Uint8Array {
  const [verb, first = '', second = ''] = line.split(' ');
  const cut = before.slice();
  if (verb === 'healAll') return cut.fill(0);

  const servers = [...world.servers.keys()];
  const group = (names: string): number[] =>
    names.split(',').flatMap((name) => {
      if (name === 'rest') return servers.filter((i) => !first.includes(`S${i + world.firstServer}`));
      return name === 'all' ? servers : [world.nodeIndex(name)];
    });
  const set = (senders: number[], receivers: number[], isCut: boolean): void => {
    for (const from of senders)
      for (const to of receivers) if (from !== to) cut[from * world.state.nodes.length + to] = Number(isCut);
  };
  if (verb !== 'partition') {
    set(group(first), group(second), verb === 'cut');
    return cut;
  }

  const sides = first.split('/').map(group);
  const alone = servers.filter((i) => !sides.flat().includes(i));
  sides.push(...alone.map((i) => [i]));
  for (const a of sides) for (const b of sides) set(a, b, a !== b);
  return cut;
}
