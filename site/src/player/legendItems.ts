// This file selects the symbols that the legend (Legend.svelte) explains.
import { type ClusterState, type InFlightMessage, type Model, shownCommit } from './model.ts';
import { decodeRaftMessage } from './raftMessage.ts';
import { Role } from './trace.ts';

/** A symbol of the cluster view. 'ballot' is a request for a vote, and 'vote' is a granted vote. */
export type LegendItem =
  | 'follower'
  | 'leader'
  | 'committed'
  | 'heartbeat'
  | 'down'
  | 'uncommitted'
  | 'candidate'
  | 'preCandidate'
  | 'ballot'
  | 'vote'
  | 'refusal';

/**
 * Returns the symbols that currently appear in the cluster view. Symbols that tend to stay visible come first.
 *
 * The legend must not flicker with each message. It therefore lists the heartbeat as long as there is a leader, and
 * the vote symbols during the whole election.
 */
export function visibleLegendItems(model: Model, state: ClusterState): LegendItem[] {
  const servers = state.nodes.slice(0, model.servers);
  const flights = [...state.flights.values()];
  const hasRole = (role: number): boolean => servers.some((s) => s.up && s.role === role);
  const isRefusal = (f: InFlightMessage): boolean =>
    model.run?.summarizeMessage(f.record)?.accepted === false ||
    decodeRaftMessage(f.method, f.body)?.reject === true;
  const election =
    hasRole(Role.Candidate) || hasRole(Role.PreCandidate) || flights.some((f) => /vote/i.test(f.method));

  const shown: Record<LegendItem, boolean> = {
    follower: hasRole(Role.Follower),
    leader: hasRole(Role.Leader),
    committed: servers.some((s) => shownCommit(s) > s.base),
    heartbeat: hasRole(Role.Leader),
    down: servers.some((s) => !s.up),
    uncommitted: servers.some((s) => s.log.length > Math.max(0, shownCommit(s) - s.base)),
    candidate: hasRole(Role.Candidate),
    preCandidate: hasRole(Role.PreCandidate),
    ballot: election,
    vote: election,
    refusal: flights.some(isRefusal),
  };
  return (Object.keys(shown) as LegendItem[]).filter((item) => shown[item]);
}
