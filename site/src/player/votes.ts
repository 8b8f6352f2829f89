// This file finds the candidacies and votes in a recorded run of a student's Raft. GetState reveals neither, so they
// are read from the messages, as in the report's timeline. Messages with unusual names get no events.
//
// A pre-vote binds nobody, and may look like any other request. So a request begins an election only if its sender has
// just raised its own term. A pre-vote names a term that its sender has not entered, or one that it knew already.

import type { DecodedRun } from './decodedRun.ts';
import type { MarkKind, Model } from './model.ts';
import { isReply, Kind, type TraceRecord } from './trace.ts';

/** The first request of an election. */
interface Election {
  time: number;
  term: number;
  fields: string;
}

/** Adds an event for the first request of each election, and for each reply that grants a vote. */
export function markVotes(model: Model): void {
  // The run of a service follows the clients' operations instead.
  const { run } = model;
  if (!run || model.clients > 0) return;

  /** The term in each message, keyed by ID. */
  const terms = new Map<number, number>();
  /** The IDs of the requests that belong to an election. */
  const requests = new Set<number>();
  /** The highest term that each server has restored, taken from a message or campaigned in since its start. */
  const knownTerms = new Map<number, number>();
  const latestElections = new Map<number, Election>();

  const termAfterStep = ({ t, node }: TraceRecord): number =>
    model.stateAfter(model.countAt(t)).nodes[node]?.term ?? 0;
  function mark(at: number, kind: MarkKind, term: number): void {
    model.ensureMark(at, kind).term = term;
  }

  for (const [at, r] of model.records.entries()) {
    // The violation stays the last event, even if the same step sends more messages.
    if (r.kind === Kind.Violation) break;

    const known = knownTerms.get(r.node) ?? 0;
    if (r.kind === Kind.Boot) knownTerms.set(r.node, termAfterStep(r));
    if (r.kind === Kind.Receive) {
      // The receiver of a pre-vote doesn't enter its term.
      const received = terms.get(r.id) ?? 0;
      if (received > known && received <= termAfterStep(r)) knownTerms.set(r.node, received);
    }
    if (r.kind !== Kind.Send) continue;

    const term = run.termOf(at);
    const isConsent = isReply(r) && run.summarizeMessage(at).accepted;
    // A granted pre-vote may repeat the term of the election that it sets off.
    if (!isConsent) terms.set(r.id, term);

    if (isReply(r)) {
      if (isConsent && requests.has(r.call)) mark(at, 'vote', terms.get(r.call)!);
    } else if (isNamedLikeVote(run, r, at)) {
      const fields = JSON.stringify(run.values(at));
      if (term > known && term <= termAfterStep(r)) {
        knownTerms.set(r.node, term);
        latestElections.set(r.node, { time: r.t, term, fields });
        mark(at, 'campaign', term);
      }

      // A retry repeats the first request, unlike a pre-vote after a lost election.
      const election = latestElections.get(r.node);
      if (term === election?.term && (r.t === election.time || fields === election.fields))
        requests.add(r.id);
    }
  }
}

const isNamedLikeVote = (run: DecodedRun, r: TraceRecord, at: number): boolean =>
  /vote/i.test(r.name) && !/pre_?(request)?_?vote/i.test(r.name) && !run.isPreVote(at);
