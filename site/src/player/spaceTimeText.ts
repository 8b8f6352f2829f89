// The space-time diagram shows a server's term as the colour of its line, and its role as the thickness. This file
// says the same in words.

import { formatMilliseconds, nodeName } from './describe.ts';
import type { PlayerMessages } from './messages.ts';
import type { Model } from './model.ts';
import { Kind, Role } from './trace.ts';

/** The number of states that a sentence lists. A server that keeps losing elections has hundreds. */
const MAX_STATES = 8;

/** Returns a sentence for each server, with its roles and terms during the records from `first` up to `last`. */
export function describeServerLines(m: PlayerMessages, model: Model, first: number, last: number): string[] {
  function stateText(up: boolean, role: number, term: number): string {
    if (!up) return m.down;
    const name = role === Role.Unknown ? m.running : (m.roles[role] ?? m.running);
    return term > 0 ? m.roleInTerm(name, term) : name;
  }

  const servers = model.stateAfter(first).nodes.slice(0, model.servers);
  const lines = servers.map((n) => [{ text: stateText(n.up, n.role, n.term), t: -1 }]);
  for (let at = first; at < last; at++) {
    const r = model.record(at)!;
    const states = lines[r.node];
    if (!states) continue;

    let text: string;
    if (r.kind === Kind.Observe) text = stateText(true, r.status!.role, r.status!.term);
    else if (r.kind === Kind.Boot) text = m.running;
    else if (r.kind === Kind.Crash || r.kind === Kind.Fault) text = m.down;
    else continue;

    // A state that ends at the moment it begins has no line, such as that between a boot and the first status.
    if (states.at(-1)!.t === r.t) states.pop();
    if (states.at(-1)!.text !== text) states.push({ text, t: r.t });
  }

  return lines.map((states, i) => {
    const texts = states.map(({ text, t }) => (t < 0 ? text : m.since(text, formatMilliseconds(t))));
    return m.serverLine(nodeName(model, i), texts.slice(-MAX_STATES));
  });
}
