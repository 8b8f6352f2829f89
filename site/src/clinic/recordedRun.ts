// Prepares the recorded failing run of a case for the player.
import type { Plain, RecordedRun } from '../base/go.d.ts';
import type { Model } from '../player/model.ts';
import { openRun, traceOf } from '../player/recordedRun.ts';
import { Kind, type TraceRecord } from '../player/trace.ts';
import type { VariablesInfo } from '../player/variables.ts';

export type { RecordedRun };

/** Returns the player's model of a run. Unless `namesProperty` is set, it doesn't answer the first question. */
export function modelOf(info: RecordedRun, namesProperty: boolean): Model {
  const trace = traceOf(info);
  const records = trace.records.map((r): TraceRecord => {
    // The flag tells the player that the timer which fires need not be the election timer.
    if (r.kind === Kind.Tick) return { ...r, flag: true };
    return r.kind === Kind.Violation && !namesProperty ? { ...r, name: '' } : r;
  });

  const contents = { ...info, values: info.values.map(withoutBackupFields) };
  return openRun({ ...trace, records }, { ...contents, deadlines: findDeadlines(info.variables!) });
}

/** Removes XTerm, XIndex and XLen from a reply. They only let a leader back up faster, and no case is about that. */
function withoutBackupFields(value: Plain): Plain {
  if (typeof value === 'string' || !('f' in value)) return value;
  return { ...value, f: value.f.filter(([name]) => !name.startsWith('X')) };
}

/** Takes the election timers from the variable electionDeadline, whose values look like "1.167628 s". */
function findDeadlines({ fields, values, memory }: VariablesInfo): Map<number, number> {
  const deadlines = new Map<number, number>();
  for (const [record, , field, value] of memory)
    if (fields[field] === 'electionDeadline' && values[value])
      deadlines.set(record, Number.parseFloat(values[value]) * 1e9);
  return deadlines;
}
