// Prepares the recorded failing run of a case for the player.
import { DecodedRun, type Plain, type RunInfo } from '../player/decodedRun.ts';
import { Model } from '../player/model.ts';
import { decodeTrace, Kind, type TraceRecord } from '../player/trace.ts';
import type { VariablesInfo } from '../player/variables.ts';

/** The content of a file in labs/clinic/runs. `trace` is the trace file, in base64. */
export type RecordedRun = RunInfo & { trace: string };

/** Returns the player's model of a run. Unless `namesProperty` is set, it doesn't answer the first question. */
export function modelOf(info: RecordedRun, namesProperty: boolean): Model {
  const trace = decodeTrace(Uint8Array.from(atob(info.trace), (ch) => ch.charCodeAt(0)));
  const records = trace.records.map((r): TraceRecord => {
    // The flag tells the player that the timer which fires need not be the election timer.
    if (r.kind === Kind.Tick) return { ...r, flag: true };
    return r.kind === Kind.Violation && !namesProperty ? { ...r, name: '' } : r;
  });

  const run = new DecodedRun({ ...info, values: info.values.map(withoutBackupFields) }, records);
  if (info.variables) addDeadlines(run, info.variables);
  return Model.fromTrace(trace.header, records, run, true, info.failure?.history);
}

/** Removes XTerm, XIndex and XLen from a reply. They only let a leader back up faster, and no case is about that. */
function withoutBackupFields(value: Plain): Plain {
  if (typeof value === 'string' || !('f' in value)) return value;
  return { ...value, f: value.f.filter(([name]) => !name.startsWith('X')) };
}

/** Takes the election timers from the variable electionDeadline, whose values look like "1.167628 s". */
function addDeadlines(run: DecodedRun, { fields, values, memory }: VariablesInfo): void {
  for (const [record, , field, value] of memory)
    if (fields[field] === 'electionDeadline' && values[value])
      run.deadlines.set(record, Number.parseFloat(values[value]) * 1e9);
}
