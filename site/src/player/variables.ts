// This file stores the values that the variables of a student's servers had during a run, in memory and on disk.
// VariablesTable.svelte shows them. A variable is called a field, and identified by its index in Variables.fields.
import type { VariablesInfo } from '../base/go.d.ts';
import { lastIndexBefore } from './binarySearch.ts';

export type { VariablesInfo } from '../base/go.d.ts';

/** The state of one variable of one server at one point of the run. */
export interface Cell {
  value: string;
  /** The previous value, or '' if there is none. */
  old: string;
  /** The number of the record that set the value, or -1 if it was never set. */
  record: number;
  /** The value on disk, or '' if it is unknown or equal to the value in memory. */
  disk: string;
}

/** The successive values of a variable. values[i] was set by record number records[i]. */
interface ValueHistory {
  records: number[];
  values: string[];
}

function appendValue(
  histories: ValueHistory[][],
  server: number,
  field: number,
  value: string,
  at: number,
): ValueHistory {
  histories[server] ??= [];
  const byField = histories[server];
  byField[field] ??= { records: [], values: [] };
  const history = byField[field];

  history.records.push(at);
  history.values.push(value);
  return history;
}

/** Patterns for the names that students usually give to Raft's state, in display order. */
const RAFT_FIELD_PATTERNS = [
  /^(role|state|status)$/i,
  /^(cur\w*)?term$/i,
  /^vote/i,
  /^(logs?|entries)$/i,
  /^commit/i,
  /applied/i,
  /^next_?i/i,
  /^match/i,
  /^(snap|base|lastIncluded)/i,
];
/**
 * The first five patterns, from the role to the commit index, are essential. A field that matches one of them is shown
 * even if its value never changes.
 */
const ESSENTIAL_PATTERN_COUNT = 5;

export class Variables {
  readonly fields: string[];
  /** The values in memory, indexed by server and then by field. `disk` has the same structure. */
  private readonly memory: ValueHistory[][] = [];
  private readonly disk: ValueHistory[][] = [];
  /** The fields that had at least two different values on some server. */
  private readonly changedFields = new Set<number>();

  /** A value is shown as the constant that the student's code uses for it, such as "leader" for a role of 2. */
  constructor({ fields, values, memory, disk, constants = {} }: VariablesInfo) {
    const text = (field: number, value: number): string => {
      const raw = values[value] ?? '';
      return constants[fields[field]!]?.[raw] ?? raw;
    };

    this.fields = [...fields];
    for (const [at, server, field, value] of memory) this.set(server, fields[field]!, text(field, value), at);
    for (const [at, server, field, value] of disk)
      this.setOnDisk(server, fields[field]!, text(field, value), at);
  }

  /**
   * The indexes of the fields whose names look like Raft's state. An essential field, such as the term, is included
   * even if its value never changes, because the missing change may be the student's bug.
   */
  get raftFields(): number[] {
    const changedFields = [...this.changedFields].sort((a, b) => a - b);
    const name = (field: number): string => this.fields[field]!.split('.').at(-1)!;
    return [
      ...new Set(
        RAFT_FIELD_PATTERNS.flatMap((pattern, i) =>
          (i < ESSENTIAL_PATTERN_COUNT ? [...this.fields.keys()] : changedFields).filter((field) =>
            pattern.test(name(field)),
          ),
        ),
      ),
    ];
  }

  /** The indexes of all fields: first Raft's state, then the other fields that change, and then the rest. */
  get orderedFields(): number[] {
    const all = [...this.fields.keys()];
    return [
      ...new Set([...this.raftFields, ...all.filter((field) => this.changedFields.has(field)), ...all]),
    ];
  }

  /** Stores the value that a variable has in memory after record `at`. An unknown name adds a field. */
  set(server: number, name: string, value: string, at: number): void {
    if (!this.fields.includes(name)) this.fields.push(name);
    const field = this.fields.indexOf(name);
    const { values } = appendValue(this.memory, server, field, value, at);
    if (value && value !== values.find(Boolean)) this.changedFields.add(field);
  }

  /** Stores the value that a variable has on disk after record `at`. An unknown name is ignored. */
  setOnDisk(server: number, name: string, value: string, at: number): void {
    if (this.fields.includes(name)) appendValue(this.disk, server, this.fields.indexOf(name), value, at);
  }

  /** Clears all in-memory variables of a server that stopped at record `at`. */
  clearMemory(server: number, at: number): void {
    for (const name of this.fields) this.set(server, name, '', at);
  }

  /** Removes the values that were set by record number `keep` or later. */
  truncate(keep: number): void {
    for (const history of [this.memory, this.disk].flat(2)) {
      const length = lastIndexBefore(history.records, keep) + 1;
      history.records.length = length;
      history.values.length = length;
    }
  }

  /** Returns the state of a variable after the first `at` records. */
  cell(server: number, field: number, at: number): Cell {
    const memory = this.memory[server]?.[field];
    const i = memory ? lastIndexBefore(memory.records, at) : -1;
    const value = memory?.values[i] ?? '';
    const disk = this.disk[server]?.[field];
    const saved = disk?.values[lastIndexBefore(disk.records, at)] ?? '';
    return {
      value,
      old: memory?.values[i - 1] ?? '',
      record: memory?.records[i] ?? -1,
      disk: saved === value ? '' : saved,
    };
  }
}
