// What a student's variables held during a run.
import type { VariablesInfo } from '../base/go.d.ts';
import { lastIndexBefore } from './decodedRun.ts';

export type { VariablesInfo } from '../base/go.d.ts';

/** A variable of a server at a moment. */
export interface Cell {
  value: string;
  old: string;
  /** The record that set it, or -1. */
  record: number;
  /** What the server would find after a crash, if that is something else. */
  disk: string;
}

/** The values that a variable had, and the records that set them. */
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
  const history = ((histories[server] ??= [])[field] ??= { records: [], values: [] });
  history.records.push(at);
  history.values.push(value);
  return history;
}

/** The usual names of Raft's state, in the order in which one reads a server. */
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
/** The number of core names at the start of RAFT_STATE, from the role to the commit index. */
const ESSENTIAL_PATTERN_COUNT = 5;

export class Variables {
  readonly fields: string[];
  /** By server and field. */
  private readonly memory: ValueHistory[][] = [];
  private readonly disk: ValueHistory[][] = [];
  private readonly changedFields = new Set<number>();

  /** `constants` has the names of a field's values from 0 on, such as those of a role. */
  constructor({ fields, values, memory, disk }: VariablesInfo, constants = new Map<string, string[]>()) {
    const text = (field: number, value: number): string => {
      const raw = values[value] ?? '';
      return constants.get(fields[field]!)?.[Number.parseInt(raw, 10)] ?? raw;
    };

    this.fields = [...fields];
    for (const [at, server, field, value] of memory) this.set(server, fields[field]!, text(field, value), at);
    for (const [at, server, field, value] of disk)
      this.setOnDisk(server, fields[field]!, text(field, value), at);
  }

  /** Numbers of the fields that look like Raft's state. A core one counts even if it never changes, which may be the bug. */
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

  /** Numbers of all fields: first the main ones, then the others that change. */
  get orderedFields(): number[] {
    const all = [...this.fields.keys()];
    return [
      ...new Set([...this.raftFields, ...all.filter((field) => this.changedFields.has(field)), ...all]),
    ];
  }

  /** Notes a value that holds after record `at`. */
  set(server: number, name: string, value: string, at: number): void {
    if (!this.fields.includes(name)) this.fields.push(name);
    const field = this.fields.indexOf(name);
    const { values } = appendValue(this.memory, server, field, value, at);
    if (value && value !== values.find(Boolean)) this.changedFields.add(field);
  }

  /** Notes a value on the disk. */
  setOnDisk(server: number, name: string, value: string, at: number): void {
    if (this.fields.includes(name)) appendValue(this.disk, server, this.fields.indexOf(name), value, at);
  }

  /** Notes that a server has lost its memory. */
  clearMemory(server: number, at: number): void {
    for (const name of this.fields) this.set(server, name, '', at);
  }

  /** Forgets every record from number `keep` on. */
  truncate(keep: number): void {
    for (const t of [this.memory, this.disk].flat(2))
      t.values.length = t.records.length = lastIndexBefore(t.records, keep) + 1;
  }

  /** A variable after the first `at` records. */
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
