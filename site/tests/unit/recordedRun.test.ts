// Holds the player against the log of the same run. The bug clinic stores both for each of its cases.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import type { Text } from '../../src/base/go.d.ts';
import { modelOf, type RecordedRun } from '../../src/clinic/recordedRun.ts';
import { findViolation } from '../../src/player/cause.ts';
import { playerMessages } from '../../src/player/messages.ts';
import type { MarkKind, Model } from '../../src/player/model.ts';
import { eventCaption, keyEventsOf } from '../../src/player/playback.ts';
import { openRun, traceOf } from '../../src/player/recordedRun.ts';
import { Kind, Role } from '../../src/player/trace.ts';

const RUNS = new URL('../../../labs/clinic/runs/', import.meta.url);
const LOGS = new URL('../../../grader/internal/learn/casestudy/logs/', import.meta.url);

interface LogRow {
  Time: number;
  Node: number;
  Text: Text;
  Count?: number;
}

function load(file: string): { info: RecordedRun; model: Model; rows: LogRow[] } {
  const info = JSON.parse(gunzipSync(readFileSync(new URL(file, RUNS))).toString()) as RecordedRun;
  const log = JSON.parse(readFileSync(new URL(file.replace(/run$/, 'json'), LOGS), 'utf8')) as {
    Rows: LogRow[];
  };
  return { info, model: modelOf(info, true), rows: log.Rows };
}

/** Returns the rows that match, each with the pattern's first group. A row that stands for several is left out. */
const matching = (rows: LogRow[], pattern: RegExp) =>
  rows.flatMap((row) => {
    const match = pattern.exec(row.Text.en);
    return match && (row.Count ?? 0) <= 1 ? [{ ...row, value: match[1]! }] : [];
  });

/** Keeps the last of a server's rows at each instant. */
const lastOfStep = <T extends LogRow>(rows: T[]): T[] =>
  rows.filter((row) => row === rows.findLast((r) => r.Time === row.Time && r.Node === row.Node));

function captionAt(model: Model, kind: MarkKind, { Time, Node }: LogRow, lang: 'en' | 'zh' = 'en'): string {
  const event = keyEventsOf(model).find((k) => k.kind === kind && k.t === Time && k.node === Node);
  return event ? eventCaption(playerMessages(lang), model, event).what : `no ${kind} of S${Node} at ${Time}`;
}

/** A crash can end a step before the server sends anything. */
const sends = (model: Model, { Time, Node }: LogRow): boolean =>
  model.records.some((r) => r.kind === Kind.Send && r.t === Time && r.node === Node);

for (const file of readdirSync(RUNS)) {
  const { info, model, rows } = load(file);
  const serverAfter = ({ Time, Node }: LogRow) => model.stateAfter(model.countAt(Time)).nodes[Node]!;

  test(`${file}: the run fails and ends when its log does`, () => {
    const { Time } = rows.at(-1)!;
    assert.deepEqual([model.record(findViolation(model)!)!.t, model.end], [Time, Time]);
  });

  test(`${file}: a shared trace ends then too`, () => {
    const { header, records } = traceOf(info);
    assert.equal(openRun({ header, records }).end, rows.at(-1)!.Time);
  });

  test(`${file}: each server has the term and the role of the log`, () => {
    const terms = lastOfStep(matching(rows, /currentTerm=(\d+)\b(?!…)/));
    assert.ok(terms.length > 0);
    for (const row of terms) assert.equal(serverAfter(row).term, Number(row.value), JSON.stringify(row));

    for (const row of lastOfStep(matching(rows, /role=(\w+)/))) {
      const { up, role } = serverAfter(row);
      if (up) assert.equal(role === Role.Leader, row.value === 'leader', JSON.stringify(row));
    }
  });

  test(`${file}: the log's leaders, candidates, votes, crashes and restarts are events`, () => {
    for (const row of matching(rows, /^becomes leader|still considers itself leader/))
      for (const lang of ['en', 'zh'] as const)
        assert.equal(
          captionAt(model, 'elected', row, lang),
          `S${row.Node} ${row.Text[lang].split(/[:：]/)[0]}`,
        );

    // After a restart, the log lists the restored vote, which is no new one.
    const restarts = matching(rows, /^restarts/);
    const votes = matching(rows, /votedFor=(\d+)\b(?!…)/).filter(
      (row) => sends(model, row) && !restarts.some((r) => r.Time === row.Time && r.Node === row.Node),
    );
    assert.ok(votes.length > 0);
    for (const row of votes) {
      const { term } = serverAfter(row);
      const isOwn = Number(row.value) === row.Node;
      assert.equal(
        captionAt(model, isOwn ? 'campaign' : 'vote', row),
        `S${row.Node} ${isOwn ? 'asks for votes' : `votes for S${row.value}`} in term ${term}`,
      );
    }

    for (const row of restarts) assert.equal(captionAt(model, 'restart', row), `S${row.Node} restarts`);
    for (const row of matching(rows, /^(crashes.*)/))
      assert.equal(captionAt(model, 'crash', row), `S${row.Node} ${row.value}`);
  });

  test(`${file}: the variables name the roles as the log does`, () => {
    const variables = model.run!.variables!;
    for (const row of lastOfStep(matching(rows, /role=(\w+)/)).filter((r) => serverAfter(r).up)) {
      const { value } = variables.cell(row.Node, variables.fields.indexOf('role'), model.countAt(row.Time));
      assert.equal(value, row.value, JSON.stringify(row));
    }
  });
}

test('the variables of a stalled run end at its failure too', () => {
  const { model } = load('02-one-vote-for-life.run');
  const variables = model.run!.variables!;
  for (let server = 0; server < model.servers; server++)
    for (const field of variables.fields.keys())
      assert.ok(variables.cell(server, field, Infinity).record < findViolation(model)!);
});

test('a forgotten vote is followed by a stop at the second vote', () => {
  const { model } = load('04-forgotten-vote.run');
  const captions = keyEventsOf(model)
    .filter((k) => k.kind !== 'network' && k.kind !== 'note')
    .map((k) => eventCaption(playerMessages('en'), model, k).what);
  assert.deepEqual(captions.slice(-8, -1), [
    'S2 votes for S0 in term 2',
    'S2 crashes in the middle of a step',
    'S0 becomes leader of term 2',
    'S2 restarts',
    'S1 asks for votes in term 2',
    'S2 votes for S1 in term 2',
    'S1 becomes leader of term 2',
  ]);
});
