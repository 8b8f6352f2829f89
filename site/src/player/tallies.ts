// This file computes a server's progress towards a majority. ServerIcon.svelte draws each such tally as a row of dots
// below the server.
import type { ClusterState, Model } from './model.ts';
import { MsgKind, Role } from './trace.ts';

/**
 * Counts the votes that a candidate received, or the acknowledgements that a leader received for its newest
 * uncommitted entry. The result contains one tally, or two during joint consensus. It is empty if the server isn't
 * waiting for a majority.
 */
export function talliesOf(model: Model, state: ClusterState, server: number): { yes: number; of: number }[] {
  const me = state.nodes[server]!;
  if (!me.up || !me.full || model.servers < 2 || model.groupSize > 0) return [];

  const tally = (agrees: (peer: number) => boolean) =>
    model.members(server, me).map((of) => ({ yes: [...Array(of).keys()].filter(agrees).length, of }));
  const row = server * model.nodes;

  // ClusterState tracks the delivered replies only for the built-in Raft. For a student's code, look at the peer's own
  // vote or log instead. Count the peer only if no reply from it is still in flight.
  const peersWithReplyInFlight = [...state.flights.values()]
    .filter((f) => f.to === server && f.kind === MsgKind.Reply)
    .map((f) => f.from);

  if (me.role === Role.Candidate) {
    // A candidate votes for itself, so a missing vote means that the trace doesn't reveal the votes.
    if (me.vote < 0) return [];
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
