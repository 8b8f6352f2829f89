// This file turns the records of a trace into text for the captions, the event list and screen readers.

import { asSentence } from './format.ts';
import { describeShardMoves } from './groups.ts';
import type { PlayerMessages } from './messages.ts';
import { type Model, type NodeState, overwrittenEntries } from './model.ts';
import { decodeRaftMessage } from './raftMessage.ts';
import { isReply, Kind, MsgKind, Role, type TraceRecord } from './trace.ts';

const utf8 = new TextDecoder('utf-8', { fatal: true });
const MAX_TEXT_LENGTH = 40;
/** The number of characters of a server's output that fit below its icon. */
const MAX_PRINT_LENGTH = 22;
/** The length limit for a client's arguments and results. It is generous, because the exact values matter. */
export const MAX_OPERATION_LENGTH = 160;

/** Formats bytes as text if they are printable UTF-8, and as hex otherwise. Long results are truncated. */
export function formatBytes(b: Uint8Array, maxLength = MAX_TEXT_LENGTH): string {
  let s: string;
  try {
    s = utf8.decode(b);
    if (/[\u0000-\u0008\u000e-\u001f]/.test(s)) throw new Error('binary');
  } catch {
    s = Array.from(b.subarray(0, maxLength / 2), (x) => x.toString(16).padStart(2, '0')).join('');
    return b.length > maxLength / 2 ? `${s}…` : s;
  }
  return s.length > maxLength ? `${s.slice(0, maxLength)}…` : s;
}

/** Formats the command of a log entry, without the suffix that identifies the client's request (" #C1.2"). */
export function formatEntry(b: Uint8Array, maxLength = MAX_TEXT_LENGTH): string {
  return formatBytes(b, maxLength).replace(/ #C\d+\.\d+$/, '');
}

type Naming = Pick<Model, 'servers' | 'graded' | 'firstServer'>;

/** Returns a name such as S0 or C1. Clients count from 0 in runs of a student's code, and from 1 otherwise. */
export function nodeName(model: Naming, node: number): string {
  if (node < model.servers) return `S${node + model.firstServer}`;
  return `C${node - model.servers + (model.graded ? 0 : 1)}`;
}

/**
 * Returns the text below a server's icon. This is the server's last line of output, if there is one. Otherwise, for a
 * server without a Raft role, it is the status from the latest Note record, such as "primary".
 */
export function noteText(m: PlayerMessages, model: Naming, n: NodeState): string {
  if (n.up && n.printed.length > 0) {
    const line = new TextDecoder().decode(n.printed).trim().split('\n').at(-1)!;
    // Remove the timestamp that Go's log package adds.
    const text = line.replace(/^\d{4}\/\d\d\/\d\d [\d:.]+ /, '');
    return text.length > MAX_PRINT_LENGTH ? `${text.slice(0, MAX_PRINT_LENGTH - 1)}…` : text;
  }

  if (!n.up || !n.note || n.role !== Role.Unknown) return '';
  return m.notes[n.note]?.(formatBytes(n.noteData), nodeName(model, 0)) ?? (model.graded ? '' : n.note);
}

/** Returns a server's line of text: a freeze or planned crash, its `note`, or its key/value store, such as "x = 3". */
export function serverCaption(m: PlayerMessages, n: NodeState, note: string): string {
  if (n.frozen) return m.frozen;
  if (n.crashPoint) return m.waitsToCrash;
  return note || (n.up && n.note === 'value' ? formatBytes(n.noteData) : '');
}

const translateFirstWord = (words: Record<string, string>, text: string): string =>
  text.replace(/^[a-z]+(?= |$)/, (word) => (Object.hasOwn(words, word) ? words[word]! : word));

/** Translates an operation of the lessons' clients, such as "lock". Commands such as "put x 1" stay as they are. */
export const translateOperation = (m: PlayerMessages, text: string): string =>
  translateFirstWord(m.operations, text);

/** Formats an entry's command in the user's language, as the stage's log shows it. A test's commands stay as they are. */
export const localEntryText = (m: PlayerMessages, model: Pick<Model, 'graded'>, data: Uint8Array): string =>
  model.graded ? formatEntry(data) : translateOperation(m, formatEntry(data));

/** Translates an answer of the lessons' servers, such as "granted 3". */
export const translateResult = (m: PlayerMessages, text: string): string =>
  translateFirstWord(m.results, text);

/** Formats a client's operation in the user's language. The operations of a student's test stay as they are. */
export function localOperationText(
  m: PlayerMessages,
  model: Pick<Model, 'graded'>,
  o: { name: string; argument: Uint8Array },
  maxLength = MAX_TEXT_LENGTH,
): string {
  const text = operationText(model, o, maxLength);
  return model.graded ? text : translateOperation(m, text);
}

/** Formats the result of the operation `name` in the user's language. A stored value stays as it is. */
export function resultText(
  m: PlayerMessages,
  model: Pick<Model, 'graded'>,
  name: string,
  result: Uint8Array,
  maxLength = MAX_TEXT_LENGTH,
): string {
  const text = formatBytes(result, maxLength);
  return model.graded || name === 'get' ? text : translateResult(m, text);
}

/** Translates a link's settings, such as "delay 80000-250000us loss 0.1", and converts the delays to ms. */
function linkText(m: PlayerMessages, state: string): string {
  return state
    .replace(/(\d+)-(\d+)us/g, (_, lo: string, hi: string) => `${Number(lo) / 1000}–${Number(hi) / 1000} ms`)
    .replace(/[a-z]+(?= [\d.])/g, (word) => m.link[word] ?? word);
}

/**
 * Formats a client's operation, such as "put x 1". In a run of a student's code, the argument already contains the
 * operation's name.
 */
export function operationText(
  model: Pick<Model, 'graded'>,
  o: { name: string; argument: Uint8Array },
  maxLength = MAX_TEXT_LENGTH,
): string {
  return model.graded
    ? formatBytes(o.argument, maxLength)
    : `${o.name} ${formatBytes(o.argument, maxLength)}`.trimEnd();
}

/** Formats a time given in ns as milliseconds, without the unit. */
export function formatMilliseconds(t: number): string {
  return (t / 1e6).toFixed(t < 1e9 ? 2 : 1);
}

/**
 * Formats a message's method and fields. For a student's message, the caller passes the formatted fields in the
 * parameter `fields`. If that parameter is empty, the body is decoded as a message of the built-in Raft.
 */
export function messageText(method: string, body: Uint8Array, fields = ''): string {
  if (fields) return `${method} ${fields}`;
  const m = decodeRaftMessage(method, body);
  if (!m)
    return body.length > 0 && body.length <= MAX_TEXT_LENGTH ? `${method} ${formatBytes(body)}` : method;

  const rejectedSuffix = m.reject ? ' ✗' : '';
  switch (method) {
    case 'AppendEntries': {
      const n = m.entryTerms.length;
      const entryRange = n === 0 ? '' : n === 1 ? ` +[${m.index + 1}]` : ` +[${m.index + 1}–${m.index + n}]`;
      return `AppendEntries(T${m.term}, prev ${m.index}/T${m.logTerm}, commit ${m.commit}${entryRange})`;
    }
    case 'AppendEntriesReply':
      return `AppendEntriesReply(T${m.term}, ${m.index})${rejectedSuffix}`;
    case 'RequestVote':
    case 'PreVote':
      return `${method}(T${m.term}, last ${m.index}/T${m.logTerm})`;
    default:
      return `${method}(T${m.term})${rejectedSuffix}`;
  }
}

/** Returns the Raft term that a record refers to, or 0 if there is none. */
export function termOf(r: TraceRecord): number {
  if (r.status) return r.status.term;
  if (r.kind === Kind.Send) return decodeRaftMessage(r.name, r.data)?.term ?? 0;
  if (r.kind === Kind.LogWrite) return r.entries?.at(-1)?.term ?? 0;
  return r.kind === Kind.Respond ? r.term : 0;
}

/** Reports whether a record accepts, writes, removes, sends, acknowledges or applies the given log entry. */
export function touchesEntry(r: TraceRecord, index: number, term: number): boolean {
  switch (r.kind) {
    case Kind.LogWrite: {
      const n = r.entries?.length ?? 0;
      return (
        index >= r.index && (n === 0 || index >= r.index + n || r.entries![index - r.index]!.term === term)
      );
    }
    case Kind.Apply:
      return r.index === index;
    case Kind.Respond:
      return r.index === index && r.term === term;
    case Kind.Send: {
      const m = decodeRaftMessage(r.name, r.data);
      if (!m) return false;
      if (r.name === 'AppendEntries') return m.entryTerms[index - m.index - 1] === term;
      return r.name === 'AppendEntriesReply' && !m.reject && m.index === index;
    }
    default:
      return false;
  }
}

/** Removes the quotes around a decoded Go string, for use in a sentence that adds quotation marks itself. */
const unquote = (value = ''): string => value.replace(/^"(.*)"$/, '$1');

/** Returns the headline of a violation, and the sentence that explains it. */
export function violationText(
  m: PlayerMessages,
  model: Model,
  r: TraceRecord,
): { what: string; why: string } {
  const what = m.violated(r.name);
  // In the bug clinic, the record has no property name, because the learner's task is to identify the property.
  if (!r.name) return { what, why: m.whichProperty };

  // The explanations in m.broken need a term and an index. In a run of a student's code, the Violation record has
  // neither, so use the grader's failure message instead.
  const name = (node: number): string => (node >= 0 ? nodeName(model, node) : '');
  const reason = model.graded
    ? model.failureMessage
    : m.broken[r.name]?.(name(r.node), name(r.peer), r.index, r.term);
  return { what, why: reason ? asSentence(reason) : '' };
}

/**
 * Reports whether record `at` describes the saved state with which a server restarts. A server reports its snapshot
 * and its log at the instant of its boot, before its first status.
 */
function isLoadedFromDisk(model: Model, at: number): boolean {
  const { t, node } = model.record(at)!;
  for (let i = at - 1; model.record(i)?.t === t; i--) {
    const earlier = model.record(i)!;
    if (earlier.node !== node) continue;
    if (earlier.kind === Kind.Observe) return false;
    if (earlier.kind === Kind.Boot) return earlier.id > 1;
  }
  return false;
}

/**
 * Explains why a built-in server refused the request in record number `at`. The response contains only a Go error's
 * text, so the reason is derived from the server's role.
 */
export function describeRefusal(m: PlayerMessages, model: Model, at: number): string {
  const request = model.record(at)!;
  const n = nodeName(model, request.node);
  if (model.stateAfter(at).nodes[request.node]!.role !== Role.Leader) return m.say.refusedAsFollower(n);
  return request.name === 'members' ? m.say.refusedMembers(n) : m.say.refusedBacklog(n);
}

/** Returns the number of the Request record that the Respond record number `at` answers at once, or -1. */
function findRequest(model: Model, at: number): number {
  const { t, id } = model.record(at)!;
  for (let i = at - 1; model.record(i)?.t === t; i--)
    if (model.record(i)!.kind === Kind.Request && model.record(i)!.id === id) return i;
  return -1;
}

/** Explains why a leader becomes a follower in record number `at`. */
function describeSteppingDown(m: PlayerMessages, model: Model, at: number): string {
  const { node, status } = model.record(at)!;
  const n = nodeName(model, node);
  const before = model.stateAfter(at).nodes[node]!;
  if (status!.term > before.term) return m.say.stepsDownForTerm(n, status!.term);

  const isMember = model.members(node, before).some((size) => node < size);
  return isMember ? m.say.stepsDownAlone(n) : m.say.stepsDownRemoved(n);
}

/** Reports whether the server of the Observe record number `at` was a leader in its previous status too. */
function ledBefore(model: Model, at: number): boolean {
  const { node } = model.record(at)!;
  for (let i = at - 1; i >= model.first; i--) {
    const earlier = model.record(i)!;
    if (earlier.node !== node) continue;
    if (earlier.kind === Kind.Boot) break;
    if (earlier.kind === Kind.Observe) return earlier.status?.role === Role.Leader;
  }
  return false;
}

/** Names the entries that the LogWrite record number `at` overwrites, as in "entry 4 (“x”)". */
export function describeOverwritten(m: PlayerMessages, model: Model, at: number): string {
  const write = model.record(at)!;
  const { index, entries } = overwrittenEntries(model.stateAfter(at).nodes[write.node]!, write);
  if (entries.length > 1) return m.say.entryRange(index, index + entries.length - 1);
  return m.say.oneEntry(index, localEntryText(m, model, entries[0]!.data));
}

/** Returns a sentence that describes record r. `at` is the record's number. */
export function describeRecord(m: PlayerMessages, model: Model, r: TraceRecord, at: number): string {
  const n = r.node >= 0 ? nodeName(model, r.node) : '';
  const peer = r.peer >= 0 ? nodeName(model, r.peer) : '';
  const say = m.say;

  const configuration = model.run?.configurationAt(at);
  if (configuration)
    return say.configuration(
      configuration.config,
      describeShardMoves(m, configuration, model.run?.shardsBefore(at)),
    );

  switch (r.kind) {
    case Kind.Boot:
      return say.boot(n, r.id);
    case Kind.Tick:
      return say.tick(n);
    case Kind.Receive: {
      // A reply has the method of its request, and only its Send record tells the two apart.
      const isAnswer = model.run && model.stateAfter(at).flights.get(r.id)?.kind === MsgKind.Reply;
      return isAnswer ? say.receiveReply(n, peer, r.name) : say.receive(n, peer, r.name);
    }
    case Kind.CallFailed:
      return say.callFailed(n, peer, r.name);
    case Kind.Request:
      if (model.graded && r.name === 'snapshot') return say.takeSnapshot(n, r.index);
      if (!model.graded && model.responseTo(at)?.flag === false)
        return r.name === 'start'
          ? say.refusedCommand(n, formatBytes(r.data))
          : describeRefusal(m, model, at);
      return r.name === 'start'
        ? say.propose(n, unquote(model.run?.formatPayload(at)) || formatBytes(r.data))
        : say.request(n, r.name, formatBytes(r.data));
    case Kind.Send:
      return say.send(
        n,
        peer,
        messageText(
          isReply(r) && model.run ? `${r.name} reply` : r.name,
          r.data,
          model.run?.formatPayload(at),
        ),
      );
    case Kind.Save:
    case Kind.WriteAhead:
      return say.save(n);
    case Kind.Apply:
      return say.apply(n, r.index, model.run?.formatPayload(at) || localEntryText(m, model, r.data));
    case Kind.ApplySnapshot:
      return say.applySnapshot(n, r.index);
    case Kind.Respond: {
      if (model.graded && !model.startCallIds.has(r.id)) return say.answers(n);
      if (r.flag) return say.accepted(n, r.index, r.term);
      const request = model.graded ? -1 : findRequest(model, at);
      return request < 0 ? say.refused(n) : describeRefusal(m, model, request);
    }
    case Kind.Observe: {
      const status = r.status!;
      switch (model.markAt(at)?.kind) {
        case 'elected':
          if (!model.graded) return say.elected(n, status.term);
          // A student's server only reports its role, which doesn't prove that it got any votes.
          return (ledBefore(model, at) ? say.staysLeader : say.becomesLeader)(n, status.term);
        case 'steppedDown':
          return describeSteppingDown(m, model, at);
        case 'campaign':
          return say.campaign(n, status.term);
        case 'committed':
          return say.committed(n, status.commit);
        case 'vote':
          return say.votes(n, nodeName(model, status.vote), status.term);
      }
      return status.full
        ? say.observe(n, m.roles[status.role] ?? '', status.term, status.commit)
        : say.inTerm(n, status.term);
    }
    case Kind.LogWrite:
      if (model.markAt(at)?.kind === 'replaced') return say.replaces(n, describeOverwritten(m, model, at));
      if (!r.entries) return say.logEmpty(n, r.index);
      return (isLoadedFromDisk(model, at) ? say.logLoad : say.logWrite)(
        n,
        r.index,
        r.index + r.entries.length - 1,
      );
    case Kind.LogCompact:
      return (isLoadedFromDisk(model, at) ? say.snapshotLoad : say.logCompact)(n, r.index);
    case Kind.Print:
      return say.print(n, formatBytes(r.data));
    case Kind.Note:
      return say.note(
        n,
        m.notes[r.name]?.(formatBytes(r.data), nodeName(model, 0)) ?? `${r.name} ${formatBytes(r.data)}`,
      );
    case Kind.Busy:
      return say.busy(n);
    case Kind.Fault:
      return say.fault(n, m.faults[r.name] ?? r.name);
    case Kind.Freeze:
      return say.freeze(n);
    case Kind.Thaw:
      return say.thaw(n);
    case Kind.Crash:
      return say.crash(n, r.flag);
    case Kind.Cut:
      return say.cut(n, peer);
    case Kind.Heal:
      return say.heal(n, peer);
    case Kind.Link:
      return say.link(
        n || say.anyNode,
        peer || say.anyNode,
        linkText(m, new TextDecoder().decode(r.data).slice(0, 200)),
      );
    case Kind.Drop:
      return say.drop(n, peer, m.lost[r.name] ?? r.name);
    case Kind.Dup:
      return say.dup(n, peer);
    case Kind.Arm: {
      // With a peer, the record sets a rule that delays or blocks messages. Without one, it schedules a crash.
      if (r.peer >= 0) return say.holdBack(n, peer);

      const [, when, effect] = /^(before|after) effect (\d+)/.exec(r.name) ?? [];
      return say.arm(n, when === 'before', m.effects[Number(effect)] ?? r.name);
    }
    case Kind.Line:
      return say.line(r.name, model.lines[r.name] ?? '');
    case Kind.Invoke:
      return say.invoke(
        peer,
        localOperationText(m, model, { name: r.name, argument: r.data }, MAX_OPERATION_LENGTH),
      );
    case Kind.Return: {
      const name = model.history.findLast((o) => o.id === r.id)?.name ?? '';
      return say.returned(peer, resultText(m, model, name, r.data, MAX_OPERATION_LENGTH));
    }
    case Kind.Violation: {
      const { what, why } = violationText(m, model, r);
      return `${what}${m.stop} ${why}`.trimEnd();
    }
    case Kind.Phase:
      return r.name.startsWith('set ') ? say.setting(r.name) : r.name;
    default:
      return say.other(r.kind);
  }
}
