// The dots below a server that waits for a majority.
import type { ClusterState, Model } from './model.ts';
import { MsgKind, Role } from './trace.ts';

/**
 * Counts the votes that have reached a candidate, or the confirmations that a leader has for its newest
 * uncommitted entry. There is one tally for each member list. A lost reply doesn't count.
 */
export function talliesOf(model: Model, state: ClusterState, server: number): { yes: number; of: number }[] {
  const me = state.nodes[server]!;
  if (!me.up || !me.full || model.servers < 2 || model.groupSize > 0) return [];

  const tally = (agrees: (peer: number) => boolean) =>
    model.members(server, me).map((of) => ({ yes: [...Array(of).keys()].filter(agrees).length, of }));
  const row = server * model.nodes;

  // The state tracks only the core's replies. For a student's server, we look at the peer itself, and
  // assume that its reply has arrived once none is in flight.
  const peersWithReplyInFlight = [...state.flights.values()]
    .filter((f) => f.to === server && f.kind === MsgKind.Reply)
    .map((f) => f.from);

  if (me.role === Role.Candidate) {
    if (me.vote < 0) return []; // votes are unknown
    return tally((peer) => {
      if (!model.graded) return peer === server || state.granted[row + peer] === me.term;
      const { vote, term } = state.nodes[peer]!;
      return vote === server && term === me.term && !peersWithReplyInFlight.includes(peer);
    });
  }

  const last = me.base + me.log.length;
  const lastTerm = me.log.at(-1)?.term;
  if (me.role !== Role.Leader || last <= me.commit || !lastTerm) return [];
  return tally((peer) => {
    if (!model.graded) return peer === server || state.match[row + peer]! >= last;
    const { log, base } = state.nodes[peer]!;
    return log[last - base - 1]?.term === lastTerm && !peersWithReplyInFlight.includes(peer);
  });
}
