// This file reads the term and the role of a student's server from its variables, which the run's log shows too.
//
// The trace has only the results of GetState, which the grader calls after a step. So they come too late for the step's
// own events, and never if a crash or the failure cuts the step short, or if GetState waits for a lock. A variable is
// used only if those results confirm its meaning.

import type { VariablesInfo } from '../base/go.d.ts';
import { Kind, Role, type Status, type TraceRecord } from './trace.ts';

export interface StatusChange {
  server: number;
  to: Partial<Pick<Status, 'term' | 'role'>>;
}

/** The value that a variable had when GetState returned `status`. */
interface Sample {
  value: string;
  status: Status;
}

/** The patterns for a variable's name, best first. */
const TERM_NAMES = [/(^|\.)(cur\w*)?term$/i, /term|epoch/i];
const ROLE_NAMES = [/role|state$|status$|isleader/i];

/** A goroutine may change a variable after GetState has returned, so a few samples may differ. */
const MIN_AGREEMENT = 0.9;

/** Returns the changes of the servers' terms and roles, keyed by the number of the record that begins their step. */
export function findStatusChanges(
  variables: VariablesInfo,
  records: readonly TraceRecord[],
): Map<number, StatusChange[]> {
  const samplesOf = (field: number): Sample[] => sample(variables, field, records);
  const termField = fieldsNamed(variables, TERM_NAMES).find((field) => isTerm(samplesOf(field)));
  const role = fieldsNamed(variables, ROLE_NAMES)
    .map((field) => ({ field, leader: findLeaderValue(samplesOf(field)) }))
    .find(({ leader }) => leader !== undefined);

  const changes = new Map<number, StatusChange[]>();
  for (const [record, server, field, index] of variables.memory) {
    const value = variables.values[index];
    if (!value) continue; // the server is down

    let to: StatusChange['to'];
    if (field === role?.field) to = { role: value === role.leader ? Role.Leader : Role.Unknown };
    else if (field !== termField) continue;
    else if (role) to = { term: Number(value) };
    // The last result of GetState says nothing about the role in a new term.
    else to = { term: Number(value), role: Role.Unknown };
    changes.set(record, [...(changes.get(record) ?? []), { server, to }]);
  }
  return changes;
}

function fieldsNamed({ fields }: VariablesInfo, patterns: RegExp[]): number[] {
  return patterns.flatMap((pattern) => [...fields.keys()].filter((field) => pattern.test(fields[field]!)));
}

/** Returns a variable's value at each result of GetState. */
function sample({ memory, values }: VariablesInfo, field: number, records: readonly TraceRecord[]): Sample[] {
  const changes = memory.filter((change) => change[2] === field);
  const current = new Map<number, string | undefined>();
  const samples: Sample[] = [];
  let next = 0;
  for (const [at, { kind, node, status }] of records.entries()) {
    for (; next < changes.length && changes[next]![0] <= at; next++) {
      const [, server, , index] = changes[next]!;
      current.set(server, values[index]);
    }
    const value = current.get(node);
    if (kind === Kind.Observe && status && value) samples.push({ value, status });
  }
  return samples;
}

const mostAgree = (samples: Sample[], agrees: (s: Sample) => boolean): boolean =>
  samples.length > 0 && samples.filter(agrees).length >= MIN_AGREEMENT * samples.length;

function isTerm(samples: Sample[]): boolean {
  // Most variables begin at 0, so that term confirms nothing.
  const telling = samples.filter(({ value, status }) => value !== '0' || status.term > 0);
  return mostAgree(telling, ({ value, status }) => value === String(status.term));
}

/** Returns the value that a variable has exactly while its server is the leader, or undefined if there is none. */
function findLeaderValue(samples: Sample[]): string | undefined {
  const leading = samples.filter(({ status }) => status.role === Role.Leader);
  const others = samples.filter(({ status }) => status.role !== Role.Leader);
  const leader = leading[0]?.value;

  // The saved bytes in a field such as raftstate may also differ whenever the role does.
  if (leader === undefined || !/^"?[\w-]+"?$/.test(leader)) return undefined;
  const isRole =
    mostAgree(leading, ({ value }) => value === leader) && mostAgree(others, ({ value }) => value !== leader);
  return isRole ? leader : undefined;
}
