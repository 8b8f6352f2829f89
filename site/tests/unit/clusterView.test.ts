// Checks that the cluster view draws each server's real state. The tests render the Svelte components to HTML for
// every task of the lessons and every case of the bug clinic. The playground's scenarios are built from the lessons'
// tasks, so they are covered too.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import type { ToyState } from '../../src/base/go.d.ts';
import './svelte.ts';
import type { Component } from 'svelte';
import { render } from 'svelte/server';
import { parseScript, runActions } from '../../src/cluster/session.ts';
import { parseTimedAction, scenarioOf, scriptOf } from '../../src/lesson/scenarios.ts';
import { DecodedRun, type Plain, type RunInfo } from '../../src/player/decodedRun.ts';
import { noteText, serverCaption } from '../../src/player/describe.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { Model, type NodeState, shownCommit } from '../../src/player/model.ts';
import { LARGE } from '../../src/player/stageLayout.ts';
import { layOutLog } from '../../src/player/stageLog.ts';
import { decodeTrace, Kind, MsgKind, type TraceRecord } from '../../src/player/trace.ts';
import { Variables } from '../../src/player/variables.ts';
import { REPLAY } from '../tools.ts';
import { TASKS } from './course.ts';
import { Engine, root } from './engine.ts';

const m = playerMessages('en');
const engine = await Engine.load();
const { default: ServerIcon } = (await import('../../src/player/ServerIcon.svelte')) as {
  default: Component;
};
const { default: StageLog } = (await import('../../src/player/StageLog.svelte')) as { default: Component };

/** A server's state as it appears in the rendered icon. */
interface Shown {
  up: boolean;
  leads: boolean;
  term: number;
  /** The last log entries, each with its term and whether it is committed. */
  log: [term: number, committed: boolean][];
  /** The text below the server. */
  says: string;
}

function renderServer(node: NodeState): Shown {
  const note = noteText(m, { graded: false, servers: 1, firstServer: 0 }, node);
  const props = { m, node, name: 'S1', radius: 33, timer: 0, tallies: [] };
  const log = {
    m,
    row: layOutLog(m, node, 0, Infinity, LARGE),
    commit: shownCommit(node),
    radius: 33,
    note: serverCaption(m, node, note),
  };
  const html = (render(ServerIcon, { props }).body + render(StageLog, { props: log }).body).replace(
    /<!--.*?-->/g,
    '',
  );
  const text = (name: string): string =>
    new RegExp(`<text class="[^"]*\\b${name}\\b[^>]*>([^<]*)<`).exec(html)?.[1]?.trim() ?? '';
  return {
    up: !/class="[^"]*\btoken\b[^"]*\bdown\b/.test(html),
    leads: html.includes('d="M-36.7'), // the start of the SVG path of the leader's crown
    term: Number(text('term').replace(/\D/g, '')),
    log: [...html.matchAll(/class="([^"]*\bentry\b[^"]*)" data-term="(\d+)"/g)].map(([, classes, term]) => [
      Number(term),
      !/\bopen\b/.test(classes!),
    ]),
    says: text('say'),
  };
}

/**
 * Returns all correct ways to draw a server with the real state `s`, which is null if the server is down. Several
 * drawings can be correct, because the text below the server may show any entry of the server's key/value store.
 */
function acceptableViews(s: ToyState | null, log: Shown['log']): Shown[] {
  // A crashed server reports no state, but still has a log on disk, so accept the log that was drawn.
  if (!s) return [{ up: false, leads: false, term: 0, log, says: '' }];

  const [word = '', ...data] = s.note.split(' ');
  const values = Object.entries(s.store ?? {}).map(([key, value]) => `${key} = ${value}`.trim());
  if (values.length === 0) values.push(m.notes[word]?.(data.join(' '), 'S0') ?? '');
  const entries = s.log?.map((term, i): [number, boolean] => [term, s.first + i <= s.commit]) ?? [];
  return values.map((says) => ({ up: true, leads: s.leads, term: s.term, log: entries.slice(-24), says }));
}

for (const { name, lesson, task } of TASKS) {
  test(name, async () => {
    const scenario = scenarioOf(lesson, task);
    const { servers, clients } = parseScript(scriptOf(scenario));
    const model = new Model(servers, clients);
    engine.now = 0;
    engine.onrecords = (records, now) => model.append(records, now);
    engine.create(scriptOf(scenario));

    // Capture the state before each action, and after the last one.
    const moments: { script: string; nodes: NodeState[] }[] = [];
    const captureState = (): void => {
      moments.push({ script: engine.script(), nodes: model.stateAfter(model.count).nodes });
    };
    await runActions(
      {
        get now() {
          return engine.now;
        },
        runTo: (t) => engine.runTo(t),
        act: async (line) => {
          captureState();
          await engine.act(line);
        },
      },
      [...(scenario.actions ?? []), ...task.solution].map(parseTimedAction),
    );
    await engine.runTo(engine.now + 2e9);
    captureState();

    // Replay each captured script natively to get the real states.
    const states = execFileSync(REPLAY, ['-states'], {
      input: moments.map((k) => k.script).join(''),
      encoding: 'utf8',
    });
    for (const [k, line] of states.trim().split('\n').entries()) {
      for (const [i, s] of (JSON.parse(line) as (ToyState | null)[]).entries()) {
        const found = renderServer(moments[k]!.nodes[i]!);
        const want = acceptableViews(s, found.log);
        const same = want.find((w) => w.says === found.says) ?? want[0];
        assert.deepEqual(found, same, `S${i + 1} after\n${moments[k]!.script}`);
      }
    }
  });
}

test('an InstallSnapshot request is labeled "snapshot", and its reply is not', async () => {
  const { default: MessageIcon } = (await import('../../src/player/MessageIcon.svelte')) as {
    default: Component;
  };
  function named(method: string, kind: number): boolean {
    const flight = { method, kind, body: new Uint8Array(40), copies: 1 };
    const props = {
      m,
      flight,
      client: false,
      summary: undefined,
      trail: { x: 0, y: 0 },
      edgeDistances: [99, 99],
    };
    return render(MessageIcon, { props }).body.includes('>snapshot<');
  }
  assert.ok(named('InstallSnapshot', MsgKind.OneWay) && named('Raft.InstallSnapshot', MsgKind.Call));
  assert.ok(!named('InstallSnapshotReply', MsgKind.OneWay) && !named('Raft.InstallSnapshot', MsgKind.Reply));
});

test('a message shows the command of its last entry if that is a single letter', () => {
  // Plain is the form of a decoded Go value: `f` lists a struct's fields, and `n` and `e` are a slice's length and
  // elements.
  function letter(...commands: Plain[]): string | undefined {
    const e = commands.map((c): Plain => ({ f: [['Command', c]] }));
    const values: Plain[] = [{ f: [['Entries', { n: e.length, e }]] }];
    return new DecodedRun({ values, at: { 0: [0] } }, [{ kind: Kind.Send } as TraceRecord]).summarizeMessage(
      0,
    ).letter;
  }
  assert.equal(letter('"a"', '"b"'), 'b');
  for (const command of ['"ab"', '7', { f: [] }]) assert.equal(letter(command), undefined);
  assert.equal(letter(), undefined);
});

/** The number of points in each recorded clinic run at which a drawn server is compared with its variables. */
const MOMENTS = 30;

for (const file of readdirSync(`${root}labs/clinic/runs`)) {
  test(`clinic: ${file}`, () => {
    const info = JSON.parse(
      gunzipSync(readFileSync(`${root}labs/clinic/runs/${file}`)).toString(),
    ) as RunInfo & { trace: string };
    const { header, records } = decodeTrace(Uint8Array.from(Buffer.from(info.trace, 'base64')));
    const model = new Model(header.servers, header.clients ?? 0, new DecodedRun(info, records));
    model.append(records);
    const variables = new Variables(info.variables!);
    const [term, role] = ['currentTerm', 'role'].map((name) => variables.fields.indexOf(name)) as [
      number,
      number,
    ];

    // Compare directly after Observe records, which contain the results of a server's GetState.
    const seen = records.flatMap((r, i) => (r.kind === Kind.Observe && r.node < header.servers ? [i] : []));
    for (let k = 1; k <= MOMENTS; k++) {
      const at = seen[Math.ceil((seen.length * k) / MOMENTS) - 1]! + 1;
      const { node } = records[at - 1]!;
      const { up, leads, term: shownTerm } = renderServer(model.stateAfter(at).nodes[node]!);
      const want = [
        true,
        Number(variables.cell(node, term, at).value),
        variables.cell(node, role, at).value === 'leader',
      ];
      assert.deepEqual([up, shownTerm, leads], want, `server ${node} after ${at} records`);
    }
  });
}
