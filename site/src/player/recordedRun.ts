// This file turns a recorded run into the player's model. Every page that plays a finished run gets its model here, so
// that they all show the same events, and end at the same time as the run's log and its report.

import { countBefore } from './binarySearch.ts';
import { DecodedRun, parseViolatingOperations, type RunContents } from './decodedRun.ts';
import { Model } from './model.ts';
import { decodeTrace, Kind, type Trace, type TraceHeader, type TraceRecord } from './trace.ts';
import { markVotes } from './votes.ts';

/** Decodes the trace of a run that the grader wrote as JSON, where the trace file is in base64. */
export const traceOf = ({ trace }: { trace: string }): Trace =>
  decodeTrace(Uint8Array.from(atob(trace), (c) => c.charCodeAt(0)));

/** Returns the model of a recorded run. A shared trace has no `contents` until the visitor lets the grader decode it. */
export function openRun({ header, records }: Omit<Trace, 'hash'>, contents?: RunContents): Model {
  const failure = contents?.failure;
  const end = failure?.time ?? failureTimeOf(header);

  // A stalled run continues for half a second after its failure, so that the grader can look for a deadlock. Only then
  // does the trace get its violation.
  const violation = records.find((r) => r.kind === Kind.Violation);
  let played: readonly TraceRecord[] = records;
  if (violation && violation.t > end) {
    const count = countBefore(records, (r) => r.t <= end);
    played = [...records.slice(0, count), { ...violation, t: end }];
    contents &&= contentsBefore(contents, count);
  }

  const run = contents && new DecodedRun(contents, played);
  const history = failure?.history ?? parseViolatingOperations(header);
  const model = Model.fromTrace(header, played, run, Boolean(run || header.test), history);
  markVotes(model);
  return model;
}

/** Returns the time of the failure in a trace's header, or Infinity. A trace is untrusted, so a bad time is ignored. */
function failureTimeOf(header: TraceHeader): number {
  const time = Number(header.extra?.['failedAt']);
  return Number.isSafeInteger(time) && time > 0 ? time : Infinity;
}

/** Returns the contents of the first `count` records. */
function contentsBefore(contents: RunContents, count: number): RunContents {
  const { at, shards = [], deadlines = [], variables } = contents;
  return {
    ...contents,
    at: Object.fromEntries(Object.entries(at).filter(([record]) => Number(record) < count)),
    shards: shards.filter((step) => step.at < count),
    deadlines: new Map([...deadlines].filter(([record]) => record < count)),
    ...(variables && {
      variables: {
        ...variables,
        memory: variables.memory.filter(([record]) => record < count),
        disk: variables.disk.filter(([record]) => record < count),
        logs: (variables.logs ?? []).filter(({ record }) => record < count),
      },
    }),
  };
}
