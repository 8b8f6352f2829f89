// Tests what the player says about the terms, roles and votes of a student's servers, in scripted runs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Plain } from '../../src/base/go.d.ts';
import { playerMessages } from '../../src/player/messages.ts';
import type { Model } from '../../src/player/model.ts';
import { eventCaption, keyEventsOf } from '../../src/player/playback.ts';
import { openRun } from '../../src/player/recordedRun.ts';
import { Kind, MsgKind, newRecord, Role, type Status, type TraceRecord } from '../../src/player/trace.ts';

/** Builds a run of two servers, one step after the other. */
class Script {
  private records: TraceRecord[] = [];
  private variables = {
    fields: [] as string[],
    values: [''],
    memory: [] as [number, number, number, number][],
  };
  private payloads = { values: [] as Plain[], at: {} as Record<number, number[]> };
  private time = 0;
  private node = 0;

  private add(kind: number, fields: Partial<TraceRecord> = {}): number {
    return this.records.push({ ...newRecord(this.time, kind), node: this.node, ...fields }) - 1;
  }

  /** Begins a server's step, which gives its variables new values. */
  step(node: number, changes: Record<string, number | string> = {}): this {
    const isFirst = !this.records.some((r) => r.node === node);
    [this.time, this.node] = [this.time + 1, node];
    const at = this.add(isFirst ? Kind.Boot : Kind.Tick, { id: 1 });

    const { fields, values, memory } = this.variables;
    for (const [name, value] of Object.entries(changes)) {
      if (!fields.includes(name)) fields.push(name);
      memory.push([at, node, fields.indexOf(name), values.push(String(value)) - 1]);
    }
    return this;
  }

  getState(term: number, role: number = Role.Unknown): this {
    this.add(Kind.Observe, { status: { term, role, full: false } as Status });
    return this;
  }

  /** Sends the other server a request. If `call` is set, it sends the reply to that request instead. */
  send(name: string, fields: Record<string, unknown>, id: number, call = 0): this {
    const term = call ? MsgKind.Reply : MsgKind.Call;
    const at = this.add(Kind.Send, { peer: 1 - this.node, name, id, call, term });
    const f = Object.entries(fields).map(([field, value]): [string, Plain] => [field, String(value)]);
    this.payloads.at[at] = [this.payloads.values.push({ f }) - 1];
    return this;
  }

  receive(id: number): this {
    this.add(Kind.Receive, { id });
    return this;
  }

  open(): Model {
    const contents = { ...this.payloads, variables: { ...this.variables, disk: [] } };
    return openRun({ header: { servers: 2, clients: 0 }, records: this.records }, contents);
  }
}

const captionsOf = (model: Model, lang: 'en' | 'zh' = 'en'): string[] =>
  keyEventsOf(model).map((k) => eventCaption(playerMessages(lang), model, k).what);

test('a step without a result of GetState has the term and the role of its variables', () => {
  const cases: [name: string, term: string, role: string, leader: string, want: [number, number]][] = [
    ['the usual names', 'currentTerm', 'role', '2', [3, Role.Leader]],
    ['a role as a text', 'Raft.term', 'Raft.state', '"leader"', [3, Role.Leader]],
    ['no variable for the role', 'epoch', 'x', '2', [3, Role.Unknown]],
    ['saved bytes, which are no role', 'term', 'raftstate', '[12 bytes]', [3, Role.Unknown]],
    ['unusual names', 'x', 'y', '2', [2, Role.Unknown]],
  ];
  for (const [name, term, role, leader, want] of cases) {
    const script = new Script();
    script.step(0, { lastLogTerm: 0, [term]: 0, [role]: 0 }).getState(0);
    script.step(0, { [term]: 1, [role]: leader }).getState(1, Role.Leader);
    script.step(0, { [term]: 2, [role]: 0 }).getState(2);
    const model = script.step(0, { [term]: 3, [role]: leader }).open();
    const last = model.stateAfter(model.count).nodes[0]!;
    assert.deepEqual([last.term, last.role], want, name);
    assert.deepEqual(captionsOf(model), ['S0 becomes leader of term 1'], name);
  }
});

test('a variable that GetState contradicts is not the term', () => {
  const model = new Script().step(0, { term: 7 }).getState(1).step(0, { term: 8 }).open();
  assert.equal(model.stateAfter(model.count).nodes[0]!.term, 1);
});

test('a leader that takes a higher term and keeps its role is not said to be elected', () => {
  const script = new Script().step(0, { term: 1, role: 2 }).getState(1, Role.Leader);
  const model = script.step(0, { term: 2 }).getState(2, Role.Leader).open();
  assert.deepEqual(captionsOf(model), [
    'S0 becomes leader of term 1',
    'S0 enters term 2, and still considers itself leader',
  ]);
  assert.equal(captionsOf(model, 'zh')[1], 'S0 进入任期 2，仍自认为是领导者');
});

test('only a granted vote in a real election is an event', () => {
  const [asks, votes] = ['S0 asks for votes in term 1', 'S1 votes for S0 in term 1'];
  const cases: [name: string, method: string, request: object, granted: boolean, want: string[]][] = [
    ['a vote', 'Raft.RequestVote', { Term: 1 }, true, [asks, votes]],
    ['a refusal', 'Raft.RequestVote', { Term: 1 }, false, [asks]],
    ['a method for pre-votes', 'Raft.RequestPreVote', { Term: 1 }, true, []],
    ['a flag for pre-votes', 'Raft.RequestVote', { Term: 1, IsPreVote: true }, true, []],
    ['a pre-vote for the next term', 'Raft.RequestVote', { Term: 2 }, true, []],
    ['a request without a term', 'Raft.RequestVote', { Round: 1 }, true, []],
    ['another RPC', 'Raft.AppendEntries', { Term: 1 }, true, []],
  ];
  for (const [name, method, request, granted, want] of cases) {
    const script = new Script().step(0);
    script
      .step(0)
      .send(method, { ...request }, 1)
      .send(method, { ...request }, 2)
      .getState(1);
    script.step(1).send(method, { VoteGranted: granted }, 3, 1);
    assert.deepEqual(captionsOf(script.open()), want, name);
  }
});

test('a poll in the sender’s present term is no election, but a retry belongs to one', () => {
  const [vote, granted] = ['Raft.RequestVote', { VoteGranted: true }];
  const script = new Script().step(0).step(1);
  script.step(0).send(vote, { Term: 1, Stage: 2 }, 1).getState(1);
  script.step(0).send(vote, { Term: 1, Stage: 2 }, 2);
  script.step(1).receive(2).send(vote, granted, 3, 2).getState(1);

  // Both the candidate and its voter time out, and ask whether an election would be worthwhile.
  script.step(0).send(vote, { Term: 1, Stage: 1 }, 4);
  script.step(1).send(vote, granted, 5, 4).send(vote, { Term: 1, Stage: 1 }, 6);
  script.step(0).send(vote, granted, 7, 6);
  assert.deepEqual(captionsOf(script.open()), ['S0 asks for votes in term 1', 'S1 votes for S0 in term 1']);
});

test('an election is an event although earlier pre-votes named its term', () => {
  const [poll, vote] = ['Raft.PreVote', 'Raft.RequestVote'];
  const script = new Script().step(0).step(1);
  script.step(1).send(poll, { Term: 1 }, 1);
  script.step(0).receive(1).send(poll, { Term: 1 }, 2);
  script.step(1).receive(2).send(poll, { Term: 1, VoteGranted: true }, 3, 2);
  script.step(0).receive(3).send(vote, { Term: 1 }, 4).getState(1);
  assert.deepEqual(captionsOf(script.open()), ['S0 asks for votes in term 1']);
});
