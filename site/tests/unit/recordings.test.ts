// While the compiler loads, each exercise plays a recording that shows what goes wrong without the exercise's code.
// The recordings are committed in labs/steps/runs, because making each one requires compiling a server. These tests
// check that the recordings still match runs of the current code.
//
// To record them again:
//
//   make site && cd site && UPDATE=1 npm run test:files -- tests/unit/recordings.test.ts
import './svelte.ts';
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { encodeArguments, type GradingOptions, parseResponse } from '../../src/grader/api.ts';
import type { GraderWorker, PlainFunction } from '../../src/grader/grader.ts';
import { decodeRecording, encodeRecording, type Recording } from '../../src/livecluster/recording.ts';
import { EXERCISE_LAB } from '../../src/steps/exercises.ts';
import { solvedFolder } from '../../src/steps/folder.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { EXERCISE_SCENARIOS } from '../../src/steps/scenarios.ts';
import { root } from './engine.ts';
import { NodeGrader } from './graders.ts';

const RUNS = `${root}labs/steps/runs`;
const UPDATE = process.env['UPDATE'] === '1';

/**
 * Records the scenario that shows what goes wrong without an exercise's code. It uses the website's ClusterController,
 * but calls the grader directly instead of through a web worker.
 */
async function record(grader: NodeGrader, name: string, files: Record<string, string>): Promise<Recording> {
  const { ClusterController } = await import('../../src/livecluster/controller.svelte.ts');
  const { api, manifest } = grader;
  const worker = {
    open: async (options: GradingOptions, wasm: Uint8Array) => api.open(JSON.stringify(options), wasm),
    call: async (name: PlainFunction, ...args: unknown[]) =>
      parseResponse(Reflect.apply(api[name], undefined, encodeArguments(args))),
  };

  const controller = new ClusterController(worker as unknown as GraderWorker, 'en');
  controller.playGuidedScenario({ scenario: EXERCISE_SCENARIOS[name]!.problem, interactive: false }, {});
  await controller.loadProgram({
    wasm: grader.compile(files, EXERCISE_LAB),
    options: { go: manifest.go, files, lab: EXERCISE_LAB, lang: 'en' },
  });
  assert.equal(controller.error, '');

  const { model, runner, session } = controller.activeRun!;
  const { state, serverMapping, firstPromptTime = 0, pauseTime } = runner!;
  assert.equal(state, 'done', 'the cluster shows the problem');

  // Run 30 ms longer, because the player needs the arrival times of the last messages.
  const arrived = pauseTime + 30e6;
  await session.runTo(arrived);

  // Drop the field `step` from each record. That field contains source line numbers, which would not match the
  // learner's files.
  const records = model.records.slice(0, model.countAt(arrived)).map((r) => ({ ...r, step: undefined }));
  return {
    go: /go\d+\.\d+/.exec(manifest.go)![0],
    cast: serverMapping,
    begin: firstPromptTime,
    end: pauseTime,
    records,
  };
}

test('each recording matches a fresh run of its exercise', async (t) => {
  const grader = await NodeGrader.load();
  const exerciseSet = await loadExercises('en', true);

  for (const { name, number } of exerciseSet.steps)
    await t.test(name, async (subtest) => {
      const file = `${RUNS}/${name}.run`;
      const run = await record(grader, name, solvedFolder(exerciseSet, number - 1));
      if (UPDATE) writeFileSync(file, gzipSync(encodeRecording(run), { level: 9 }));

      const stored = decodeRecording(gunzipSync(readFileSync(file)).toString());
      if (stored.go !== run.go) return subtest.skip(`the recording is for ${stored.go}`);
      assert.ok(
        encodeRecording(stored) === encodeRecording(run),
        'The run has changed. In site, run: UPDATE=1 npm run test:files -- tests/unit/recordings.test.ts',
      );
    });
});

test('each exercise has a recording, made with the Go release in go.mod', () => {
  const files = Object.keys(EXERCISE_SCENARIOS).map((name) => `${name}.run`);
  assert.deepEqual(readdirSync(RUNS).sort(), files.sort());

  const release = /^go (\d+\.\d+)/m.exec(readFileSync(`${root}go.mod`, 'utf8'))![1];
  for (const file of files)
    assert.equal(JSON.parse(gunzipSync(readFileSync(`${RUNS}/${file}`)).toString()).go, `go${release}`, file);
});
