// Puts a message into words, for the label that it carries during a story. The words come from the message's fields.
// A refusal doesn't contain its reason, so the reason comes from the request and the state of the server that refused.
import { formatEntry, nodeName } from '../player/describe.ts';
import type { PlayerMessages } from '../player/messages.ts';
import type { ClusterState, InFlightMessage, Model, NodeState } from '../player/model.ts';
import { decodeRaftMessage, type RaftMessage } from '../player/raftMessage.ts';
import type { LogSlot } from '../player/stage.ts';
import { commandText } from '../player/stageLog.ts';
import { toyMessageText } from '../player/toyMessage.ts';
import { Kind, type TraceRecord } from '../player/trace.ts';
import { quoted, type StageMessages } from './stageMessages.ts';

/** The texts in the learner's language. */
export interface Texts {
  player: PlayerMessages;
  stage: StageMessages;
}

/**
 * The purpose of a message. AppendEntries has several: 'entries' carries entries, 'probe' asks about an entry that the
 * receiver lacks, 'commit' tells it of a commit, 'announcement' of a new leader, and 'heartbeat' of nothing new.
 * 'leaderCheck' is a heartbeat that a read has caused, or the reply to it.
 */
export type Topic =
  | 'entries'
  | 'probe'
  | 'commit'
  | 'announcement'
  | 'heartbeat'
  | 'leaderCheck'
  | 'stored'
  | 'mismatch'
  | 'snapshot'
  | 'voteRequest'
  | 'voteReply'
  | 'other';

export interface MessageLabel {
  topic: Topic;
  lines: string[];
  /** The log positions that the message compares. */
  compares?: LogSlot[];
  /** The entries that the message carries or confirms. */
  carries?: { index: number; term: number }[];
}

/** A Raft message, and the cluster at the moment of its sending. */
interface Sending {
  model: Model;
  state: ClusterState;
  flight: InFlightMessage;
  body: RaftMessage;
  sender: NodeState;
  receiver: NodeState;
}

const lastIndex = (n: NodeState): number => n.base + n.log.length;
export const termAt = (n: NodeState, index: number): number | undefined =>
  index === n.base ? n.baseTerm : n.log[index - n.base - 1]?.term;

/** Returns the commands from index `first` to `last` in a server's log, such as “b”, “d”. A long list is counted. */
export function commandsText({ player, stage }: Texts, n: NodeState, first: number, last: number): string {
  const entries = n.log.slice(Math.max(0, first - n.base - 1), Math.max(0, last - n.base));
  const commands = entries.map((e) => commandText(player, e.data));
  const isLong = commands.length > 1 && stage.list(commands).length > 16;
  return isLong ? stage.entries(commands.length) : stage.list(commands.map(quoted));
}

/** Returns the label of a message. `state` is the cluster's state just after the message was sent. */
export function labelMessage(
  texts: Texts,
  model: Model,
  state: ClusterState,
  flight: InFlightMessage,
): MessageLabel {
  const { method } = flight;
  const body = decodeRaftMessage(method, flight.body);
  if (!body)
    return { topic: method === 'Heartbeat' ? 'heartbeat' : 'other', lines: [toyLabel(texts, model, flight)] };

  const m = texts.stage;
  const sending = {
    model,
    state,
    flight,
    body,
    sender: state.nodes[flight.from]!,
    receiver: state.nodes[flight.to]!,
  };
  switch (method) {
    case 'AppendEntries':
      return labelAppendEntries(texts, sending);
    case 'AppendEntriesReply':
      return labelAppendEntriesReply(texts, sending);
    case 'RequestVote':
    case 'PreVote': {
      const question = method === 'PreVote' ? m.wouldYouVote : m.voteForMe(body.term);
      if (body.index === 0) return { topic: 'voteRequest', lines: [question] };
      const lines = [question, m.myLogEnds(body.index, body.logTerm)];
      return { topic: 'voteRequest', lines, compares: [{ node: flight.from, index: body.index }] };
    }
    case 'RequestVoteReply':
    case 'PreVoteReply':
      return labelVoteReply(m, sending);
    case 'InstallSnapshot':
      return { topic: 'snapshot', lines: [m.snapshot(body.index)] };
    case 'InstallSnapshotReply':
      return { topic: 'stored', lines: [body.reject ? m.myTerm(body.term) : m.snapshotReply] };
    default:
      return { topic: 'other', lines: [method] };
  }
}

/** Returns the label of a message that isn't Raft's. A bare value, "yes" or "no" gets the context that it needs. */
function toyLabel({ player, stage }: Texts, model: Model, flight: InFlightMessage): string {
  const text = toyMessageText(player, flight.method, flight.body) || flight.method;
  if (/^(-?\d+|∅)$/.test(text)) return stage.answer(text);

  const isYesOrNo = flight.method === 'Reply' && /^\d+ (yes|no)$/.test(formatEntry(flight.body));
  const request = isYesOrNo ? causeOf(model, flight.record)?.record : undefined;
  const question = request && toyMessageText(player, request.name, request.data);
  return question ? `${question} → ${text}` : text;
}

function labelAppendEntries(
  texts: Texts,
  { model, state, flight, body, sender, receiver }: Sending,
): MessageLabel {
  const m = texts.stage;
  const { index, logTerm, entryTerms } = body;
  const compares = [flight.from, flight.to].map((node) => ({ node, index }));

  if (entryTerms.length > 0) {
    const store = m.store(commandsText(texts, sender, index + 1, index + entryTerms.length));
    const carries = entryTerms.map((term, i) => ({ index: index + 1 + i, term }));
    // The entry before the new ones matters only while the leader doesn't know whether the follower has it.
    const isConfirmed = state.match[flight.from * model.nodes + flight.to]! >= index;
    if (isConfirmed) return { topic: 'entries', lines: [store], carries };
    return { topic: 'entries', lines: [store, m.after(index, logTerm)], compares, carries };
  }

  if (index > receiver.base && termAt(receiver, index) !== logTerm)
    return { topic: 'probe', lines: [m.doYouHave(index, logTerm)], compares };

  if (receiver.term <= body.term && receiver.lead !== flight.from)
    return { topic: 'announcement', lines: [m.leads(body.term)] };

  if (isLeaderCheck(model, flight.record)) return { topic: 'leaderCheck', lines: [m.stillLeader] };

  const committed = commandsText(texts, sender, receiver.commit + 1, Math.min(index, body.commit));
  if (committed) return { topic: 'commit', lines: [m.isCommitted(committed)] };
  return { topic: 'heartbeat', lines: [m.heartbeat] };
}

function labelAppendEntriesReply(texts: Texts, sending: Sending): MessageLabel {
  const m = texts.stage;
  const { model, flight, body, sender } = sending;
  const request = requestOf(sending);
  const { index } = body;

  if (!body.reject) {
    // If the setting `logCheck` is off, a follower accepts a request although its own entry has another term.
    if (request && (termAt(sender, request.index) ?? request.logTerm) !== request.logTerm) {
      const compares = [flight.from, flight.to].map((node) => ({ node, index: request.index }));
      return { topic: 'mismatch', lines: m.uncheckedEntry(request.index), compares };
    }

    const carries = request?.entryTerms.map((term, i) => ({ index: request.index + 1 + i, term })) ?? [];
    const commands = commandsText(texts, sender, index - carries.length + 1, index);
    if (commands) return { topic: 'stored', lines: [m.stored(commands)], carries };

    const cause = causeOf(model, flight.record);
    if (cause && isLeaderCheck(model, cause.at)) return { topic: 'leaderCheck', lines: [m.stillLeaderReply] };
    return { topic: 'heartbeat', lines: [m.heartbeatReply] };
  }

  if (request && request.term < body.term) return { topic: 'mismatch', lines: [m.myTerm(body.term)] };
  const term = termAt(sender, index);
  return {
    topic: 'mismatch',
    lines: [term === undefined ? m.noEntry(index) : m.otherEntry(index, term)],
    compares: [flight.from, flight.to].map((node) => ({ node, index })),
  };
}

/** Labels a vote or its refusal. The reasons are tested in the same order as in raft/election.go. */
function labelVoteReply(m: StageMessages, sending: Sending): MessageLabel {
  const { model, flight, body, sender } = sending;
  const isPreVote = flight.method === 'PreVoteReply';
  const say = (line: string): MessageLabel => ({ topic: 'voteReply', lines: [line] });
  if (!body.reject) return say(isPreVote ? m.wouldVote : m.vote);

  const request = requestOf(sending);
  if (!request || request.term < body.term + (isPreVote ? 1 : 0)) return say(m.myTerm(body.term));
  // A server that hears a leader refuses without adopting the candidate's term.
  if (!isPreVote && request.term > body.term) return say(m.haveLeader);
  if (!isPreVote && sender.vote >= 0 && sender.vote !== flight.to)
    return say(sender.vote === flight.from ? m.votedForMyself : m.votedFor(nodeName(model, sender.vote)));

  const index = lastIndex(sender);
  const term = termAt(sender, index)!;
  const isNewer = term > request.logTerm || (term === request.logTerm && index > request.index);
  if (!isNewer) return say(m.haveLeader);
  const compares = [
    { node: flight.from, index },
    { node: flight.to, index: Math.max(1, request.index) },
  ];
  return { ...say(m.newerLog), compares };
}

/** Returns the request that a reply answers. */
function requestOf({ model, flight }: Sending): RaftMessage | null {
  const request = causeOf(model, flight.record)?.record;
  return request ? decodeRaftMessage(request.name, request.data) : null;
}

/** Reports whether the AppendEntries in the record `send` was sent because a client's read had just arrived. */
function isLeaderCheck(model: Model, send: number): boolean {
  const cause = causeOf(model, send);
  return cause?.record.name === 'Get' && cause.arrival === model.record(send)!.t;
}

/** The record in which a message was sent, that record's number, and the time of the message's arrival in ns. */
interface Cause {
  record: TraceRecord;
  at: number;
  arrival: number;
}

/** Returns the last message that the sender in the record `send` got. Servers react at once, so that is the cause. */
function causeOf(model: Model, send: number): Cause | null {
  const sender = model.record(send)!.node;
  let received: TraceRecord | undefined;
  for (let at = send; at >= model.first; at--) {
    const record = model.record(at)!;
    if (record.kind === Kind.Receive && record.node === sender) received ??= record;
    if (record.kind === Kind.Send && record.id === received?.id) return { record, at, arrival: received.t };
  }
  return null;
}
