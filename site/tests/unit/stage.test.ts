// Tests what the stage shows of the logs: the entries that light up at a failure, long logs, and their descriptions.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import type { LogChange } from '../../src/base/go.d.ts';
import { divideFurther } from '../../src/interactive/divide.ts';
import type { RunInfo } from '../../src/player/decodedRun.ts';
import { formatEntry } from '../../src/player/describe.ts';
import { failureSpotlight, findLogEvidence } from '../../src/player/failureSpotlight.ts';
import { termColourIndex, termTextColour } from '../../src/player/format.ts';
import { visibleLegendItems } from '../../src/player/legendItems.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { Model, type NodeState, newNode } from '../../src/player/model.ts';
import { eventCaption, keyEventsOf } from '../../src/player/playback.ts';
import { openRun, traceOf } from '../../src/player/recordedRun.ts';
import {
  boxAround,
  computeStageLayout,
  fitNote,
  overlap,
  SMALL,
  stageSizes,
  textWidth,
} from '../../src/player/stageLayout.ts';
import { commandText, describeLog, isLit, layOutLog } from '../../src/player/stageLog.ts';
import { Kind } from '../../src/player/trace.ts';
import { Variables } from '../../src/player/variables.ts';

const m = playerMessages('en');
const RUNS = new URL('../../../labs/clinic/runs/', import.meta.url);

function openCase(file: string, editLogs = (logs: LogChange[]) => logs) {
  const json = gunzipSync(readFileSync(new URL(file, RUNS))).toString();
  const info = JSON.parse(json) as RunInfo & { trace: string };
  info.variables!.logs = editLogs(info.variables!.logs ?? []);
  const model = openRun(traceOf(info), info);

  const { at } = model.marks.find((k) => k.kind === 'broken')!;
  const evidence = findLogEvidence(m, model, at);
  const state = model.stateAfter(at + 1);
  return { info, model, state, spotlight: evidence && failureSpotlight(evidence, model, state, true) };
}

/** For each case about logs: the commands that light up ("-" if the entry is missing), and then the labels. */
const FAILURES: Record<string, string> = {
  '05': '- 102 -; S1 index 2: applied 102',
  '06': '102 103 104 105; S0 index 2 was next, applied index 5',
  '07': '102 102 -; S1 index 2: accepted 102; nobody applied index 2',
  '10': '1002 1004 1002; S1 index 2: accepted 1004; S0 index 2: applied 1002',
  '11': '1003 - -; S0 index 2: applied 1003',
  '12': '102 103 103; S0 index 2: applied 102; S1 index 2: applied 103',
  '13': '102 103 103; S0 index 2: applied 102; S1 index 2: applied 103',
  '14': '102 103 102; S0 index 2: applied 102; S1 index 2: applied 103',
  '15': '1002 - -; S0 index 2: applied 1002',
  '16': '1002 1003 -; S1 index 2: accepted 1003; S0 index 2: applied 1002',
  '18': 'snapshot 1002; S0 index 1 was next, applied index 2; S0 no snapshot on its disk',
  '19': '1016 - 1016 - -; S0 index 4: applied 1016',
  '20': '1002 1003 1003 1002 1003; S2 index 2: applied 1003; S3 index 2: applied 1002',
};

for (const file of readdirSync(RUNS)) {
  test(`${file}: the failure's entries light up`, () => {
    const { state, spotlight } = openCase(file);
    const commands = spotlight?.slots.map(({ node, index }) => {
      const { log, base } = state.nodes[node]!;
      const entry = log[index - base - 1];
      return entry ? formatEntry(entry.data) : index <= base ? 'snapshot' : '-';
    });
    const labels = spotlight?.events.map((e) =>
      [...(e.node < 0 ? [] : [`S${e.node}`]), ...e.lines].join(' '),
    );
    const shown = commands && [commands.join(' '), ...labels!].join('; ');
    assert.equal(shown, FAILURES[file.slice(0, 2)]);
  });

  test(`${file}: each drawn log ends like the server's variable`, () => {
    const { info, model } = openCase(file);
    const variables = new Variables(info.variables!);
    for (const [at, r] of model.records.entries()) {
      if (r.kind !== Kind.Receive) continue;
      const { log, logRead } = model.stateAfter(at).nodes[r.node]!;
      assert.equal(logRead, model.hasLogs, `record ${at}`);
      const drawn = log.slice(-2).map((e) => `{${e.term} ${formatEntry(e.data)}}`);
      const { value } = variables.cell(r.node, variables.fields.indexOf('log'), at);
      assert.ok(value.includes(`${drawn.join(' ')}]`), `record ${at}: ${drawn} and ${value}`);
    }
  });
}

test('a log that the grader could not identify is not drawn as empty', () => {
  const { model, spotlight } = openCase('20-figure-eight.run', () => []);
  assert.deepEqual([model.hasLogs, spotlight!.slots, spotlight!.events.length], [false, [], 2]);
});

test('nothing lights up if a hidden empty entry shifts the commands in the log', () => {
  const { spotlight } = openCase('05-too-sure.run', (logs) =>
    logs.map((c) =>
      c.from > 1
        ? { ...c, from: c.from + 1 }
        : { ...c, entries: [{ term: 1, command: '' }, ...(c.entries ?? [])] },
    ),
  );
  assert.deepEqual([spotlight!.slots, spotlight!.events.length], [[], 1]);
});

test('a wrong order counts from the highest applied index, and index 0 is no entry', () => {
  const { records } = openCase('06-skipped.run').model;
  const violation = records.find((r) => r.kind === Kind.Violation)!;
  for (const [applied, lit, label] of [
    [[1, 2, 3, 2, 5], [4, 5], 'index 4 was next, applied index 5'],
    [[1, 2, 2], [2], 'index 3 was next, applied index 2'],
    [[0], [], 'index 1 was next, applied index 0'],
  ] as const) {
    const model = new Model(3, 0, undefined, true);
    const applies = applied.map((index) => ({ ...violation, kind: Kind.Apply, index }));
    model.append([{ ...violation, kind: Kind.Boot }, ...applies, violation]);
    const { indexes, events } = findLogEvidence(m, model, model.count - 1)!;
    assert.deepEqual([indexes, events[0]!.lines.join(' ')], [lit, label]);
  }
});

test('if commitIndex is unknown, the legend explains the applied entries as committed', () => {
  const { model, state } = openCase('05-too-sure.run', (logs) => logs.map((c) => ({ ...c, commit: 0 })));
  assert.ok(visibleLegendItems(model, state).includes('committed'));
});

function serverWith(base: number, commands: string): NodeState {
  const log = [...commands].map((c) => ({ term: 1, data: new TextEncoder().encode(c) }));
  return { ...newNode(), up: true, base, log };
}

test('a row accounts for every entry, and shows the index that is lit', () => {
  for (const base of [0, 5])
    for (const length of [0, 1, 7, 200])
      for (const width of [60, 120, 2000])
        for (const lit of [1, 6, 9, 100, 300]) {
          const { cells } = layOutLog(m, serverWith(base, 'x'.repeat(length)), lit, width, SMALL, [lit]);
          const counts = cells.map(
            (c) => ({ entry: 1, snapshot: base, earlier: Number(c.text), gap: 0, missing: 0 })[c.kind],
          );
          const found = [counts.reduce((a, b) => a + b), cells.filter((c) => isLit(c, [lit])).length];
          assert.deepEqual(found, [base + length, 1], String([base, length, width, lit]));
        }
});

test('a snapshot is drawn before the entries if the row has room for it', () => {
  const row = (base: number, commands: string): string =>
    String(layOutLog(m, serverWith(base, commands), 0, 110, SMALL).cells.map((c) => c.text));
  assert.equal(row(3, ''), 'snapshot');
  assert.equal(row(3, 'de'), 'snapshot,d,e');
  assert.equal(row(3, 'defg'), '+3,d,e,f,g');
});

test('a narrow row shortens a change of members before it folds an entry', () => {
  const log = ['', 'a', 'members 3+5', 'members 5'].map((c) => ({
    term: 1,
    data: new TextEncoder().encode(c),
  }));
  const row = (width: number): string =>
    String(layOutLog(m, { ...newNode(), log }, 0, width, SMALL).cells.map((c) => c.text));
  assert.deepEqual([300, 110, 70].map(row), ['∅,a,members 3+5,members 5', '∅,a,3+5,5', '+2,3+5,5']);
});

test('an entry shows the strings of a struct instead of its IDs', () => {
  const shown = (command: string): string => commandText(m, new TextEncoder().encode(command));
  assert.equal(shown('{2 1704067200253480327 {"Put" "x" "" "1"}}'), 'Put x 1');
  assert.equal(shown('{2 17}'), '{2 17}');
  assert.equal(shown('say "a"'), 'say "a"');
});

test('a description lists a short log, also of a crashed server', () => {
  const crashed = { ...serverWith(0, 'ac'), up: false, commit: 1 };
  assert.equal(describeLog(m, crashed), '2 entries, 0 committed: a (term 1), c (term 1)');
  assert.match(describeLog(m, serverWith(3, 'defghijk')), /^11 entries, .* up to 3, ending with f /);
});

test('dividing nine servers twice leaves three parts, and the client with the servers that it reached', () => {
  const parts = divideFurther(
    [
      [3, 4, 5],
      [0, 1, 2, 6, 7, 8, 9],
    ],
    9,
    (from, to) => from < 3 !== to < 3,
  );
  assert.equal(parts.join('/'), '3,4,5/0,1,2/6,7,8,9');
});

test('each case’s replay goes straight to its first election, and ends at the violation', () => {
  for (const file of readdirSync(RUNS)) {
    const { model } = openCase(file);
    const stops = keyEventsOf(model);
    assert.equal(stops.find((k) => k.kind !== 'network')!.kind, 'campaign', file);
    assert.equal(stops.at(-1)!.kind, 'broken', file);
    for (const { record, refused } of model.run!.proposals)
      assert.equal(
        stops.some((k) => k.at === record),
        !refused,
        `${file}: record ${record}`,
      );
  }
});

test('the replay of Figure 8 stops at the wrong commit', () => {
  const { model } = openCase('20-figure-eight.run');
  const commits = keyEventsOf(model).filter((k) => k.kind === 'committed');
  assert.deepEqual(
    commits.map((k) => eventCaption(m, model, k).what),
    ['S3 applies entry 1: 1001', 'S3 applies entry 2: 1002'],
  );
});

test('the prints of seven servers stay clear of each other', () => {
  const print = 'Server 4 STARTS an ele…';
  for (const width of [358, 720, 1300]) {
    const layout = computeStageLayout(7, 0, new Uint8Array(49), { width, height: 448, inset: 0 }, false);
    const note = fitNote(print, layout);
    assert.ok(note.length > 6 && print.startsWith(note.slice(0, -1)), note);
    const noteWidth = textWidth(note, stageSizes(layout.radius).noteHeight - 2);
    const boxes = layout.positions.map((p) => boxAround(p, noteWidth, 15));
    for (const a of boxes) for (const b of boxes) assert.ok(a === b || overlap(a, b) === 0, `width ${width}`);
  }
});

test('each of the first 16 terms has its own colour', () => {
  const css = readFileSync(new URL('../../src/player/tokens.css', import.meta.url), 'utf8');
  const colours = Array.from({ length: 16 }, (_, i) => {
    const index = termColourIndex(i + 1);
    assert.ok(
      css.includes(`.t${index} {\n  --t: var(--t${index});\n  --on: ${termTextColour(i + 1)};`),
      `t${index}`,
    );
    return new RegExp(`--t${index}: (#\\w+);`).exec(css)![1];
  });
  assert.equal(new Set(colours).size, 16);
});
