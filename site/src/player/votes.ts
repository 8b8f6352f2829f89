// This file finds the candidacies and votes in a recorded run of a student's Raft. GetState reveals neither, so they
// are read from the messages, as in the report's timeline. Messages with unusual names get no events.

import type { DecodedRun } from './decodedRun.ts';
import type { MarkKind, Model } from './model.ts';
import { isReply, Kind, type TraceRecord } from './trace.ts';

/** Adds an event for the first request of each election, and for each reply that grants a vote. */
export function markVotes(model: Model): void {
  // The run of a service follows the clients' operations instead.
  const { run } = model;
  if (!run || model.clients > 0) return;

  /** The terms of the requests for votes, keyed by message ID. */
  const requests = new Map<number, number>();
  /** The term of each server's latest election since its start. */
  const elections = new Map<number, number>();
  function mark(at: number, kind: MarkKind, term: number): void {
    model.ensureMark(at, kind).term = term;
  }

  for (const [at, r] of model.records.entries()) {
    // The violation stays the last event, even if the same step sends more messages.
    if (r.kind === Kind.Violation) break;
    if (r.kind === Kind.Boot) elections.delete(r.node);
    if (r.kind !== Kind.Send) continue;

    if (isReply(r)) {
      const term = requests.get(r.call);
      if (term && run.summarizeMessage(at).accepted) mark(at, 'vote', term);
    } else if (asksForVote(model, run, r, at)) {
      const term = run.termOf(at);
      requests.set(r.id, term);
      if (term > (elections.get(r.node) ?? 0)) {
        elections.set(r.node, term);
        mark(at, 'campaign', term);
      }
    }
  }
}

/** Reports whether the request in record `at` asks for a vote, and not for a pre-vote, which binds nobody. */
function asksForVote(model: Model, run: DecodedRun, r: TraceRecord, at: number): boolean {
  if (!/vote/i.test(r.name) || /pre_?(request)?_?vote/i.test(r.name) || run.isPreVote(at)) return false;

  // A pre-vote may look like any other request, but names a term that its sender has not entered.
  const sender = model.stateAfter(model.countAt(r.t)).nodes[r.node];
  return run.termOf(at) <= (sender?.term ?? 0);
}
