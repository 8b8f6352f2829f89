// Works out the leader's nextIndex for each follower, which a lesson's stage can mark on the logs.
import { type ClusterState, leadersOf, type Model } from '../player/model.ts';
import { decodeRaftMessage } from '../player/raftMessage.ts';
import type { LogSlot } from '../player/stage.ts';
import { Kind } from '../player/trace.ts';

/**
 * Returns the newest leader's nextIndex for each follower, as Figure 2 of the paper defines it. The trace doesn't
 * record this variable. It is one more than prevLogIndex in the latest AppendEntries, or than matchIndex if a reply
 * has arrived since.
 */
export function nextIndexes(model: Model, state: ClusterState): LogSlot[] {
  const [leader] = leadersOf(state, model.servers);
  if (leader === undefined) return [];

  const found = new Map<number, LogSlot>();
  for (let at = state.at - 1; at >= model.first && found.size < model.servers - 1; at--) {
    const r = model.record(at)!;
    if (r.kind !== Kind.Send || r.node !== leader || r.name !== 'AppendEntries' || found.has(r.peer))
      continue;
    const body = decodeRaftMessage(r.name, r.data);
    if (body?.term !== state.nodes[leader]!.term) break;

    const match = state.match[leader * model.nodes + r.peer]!;
    found.set(r.peer, { node: r.peer, index: Math.max(body.index, match) + 1 });
  }
  return [...found.values()];
}
