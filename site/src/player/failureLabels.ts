// This file puts the grader's explanation of a failure on the stage: its labels (grader/explain/view), and the
// clients' operations that show the violation.
import type { FailureLabel } from '../base/go.d.ts';
import type { Lang } from '../base/lang.ts';
import { nodeName } from './describe.ts';
import type { PlayerMessages } from './messages.ts';
import type { CardLine, Model, Operation } from './model.ts';
import { isReply, Kind } from './trace.ts';

/** A label that marks `node` from `time` on. */
export interface NodeLabel {
  time: number;
  node: number;
  lines: string[];
  /** The client that the node answered, if the label is about an answer. */
  client: number | undefined;
}

/** Finds the node of each label. A label is dropped if the trace doesn't tell its node. */
export function locateLabels(model: Model, labels: readonly FailureLabel[], lang: Lang): NodeLabel[] {
  return labels
    .map((label) => {
      const operation = findOperation(model, label);
      return {
        time: label.time,
        node: operation ? findAnsweringServer(model, operation.id) : label.node,
        lines: label.lines.map((line) => line[lang]),
        client: operation?.client,
      };
    })
    .filter(({ node }) => node >= 0 && node < model.nodes);
}

/** Returns the operation that a label is about, unless there is none or several fit. */
function findOperation(model: Model, label: FailureLabel): Operation | undefined {
  if (label.node >= 0) return undefined;
  const matches = model.history.filter((o) =>
    label.operation ? o.id === label.operation : o.returned === label.time,
  );
  return matches.length === 1 ? matches[0] : undefined;
}

/**
 * Returns the server whose reply ended a client's operation, or -1 if that is uncertain. The reply must be the only
 * message after the operation's last request, and arrive at the instant at which the operation returns.
 */
export function findAnsweringServer(model: Model, id: number): number {
  const operation = model.history.find((o) => o.id === id);
  if (!operation || operation.to === Infinity) return -1;

  const { client, from, to, returned } = operation;
  const records = model.records.slice(Math.max(0, from - model.first), to - model.first);
  const own = records.filter((r) => r.node === client && (r.kind === Kind.Send || r.kind === Kind.Receive));
  const [request, arrival] = own.slice(-2);
  if (request?.kind !== Kind.Send || arrival?.kind !== Kind.Receive || arrival.t !== returned) return -1;

  const reply = records.find((r) => r.kind === Kind.Send && r.id === arrival.id);
  return reply && isReply(reply) && reply.call === request.id ? reply.node : -1;
}

/** Keeps the first `head` characters and the end, which is where an Append changes a value. */
function shorten(text: string, length: number, head: number): string {
  const characters = [...text];
  if (characters.length <= length) return text;
  return [...characters.slice(0, head), '…', ...characters.slice(head + 1 - length)].join('');
}

/**
 * Returns a client's card at time t, which shows two of its operations in the violation: the latest ones, or else the
 * next ones. From the failure's cause on, the card also shows results that arrive later, because they prove the
 * violation.
 */
export function operationCard(m: PlayerMessages, model: Model, client: number, t: number): CardLine[] {
  const showsFuture = t >= model.causedAt;
  const operations = [...model.violatingOperations.values()].filter(
    (o) => o.client === nodeName(model, client),
  );
  const begun = operations.filter((o) => o.call <= t);
  const shown = showsFuture && begun.length < 2 ? operations.slice(0, 2) : begun.slice(-2);

  return shown.map((o) => {
    const result = `→ ${shorten(o.result, 20, 1)}`;
    let value = '…';
    if (o.return >= 0 && o.return <= t) value = result;
    else if (o.return >= 0 && showsFuture) value = `${m.laterResult} ${result}`;
    return { label: `${o.client}: ${shorten(o.operation, 24, 12)}`, value };
  });
}
