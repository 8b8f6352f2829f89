import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GraderWorker } from '../../src/grader/grader.ts';
import { CancelledError, WorkerError } from '../../src/grader/workerClient.ts';
import { ProgramEngine } from '../../src/livecluster/engine.ts';

/** Returns an engine whose web worker rejects every call with the error. */
const engineThatGets = (error: Error): ProgramEngine =>
  new ProgramEngine(new Proxy({} as GraderWorker, { get: () => () => Promise.reject(error) }));

test('a run ends without an error if the page terminates its web worker during playback', async () => {
  const engine = engineThatGets(new CancelledError('ended'));
  assert.deepEqual((await engine.advance(1e9)).records, []);
  assert.equal(engine.ended, true);
});

test('a crash of the web worker is still an error', () =>
  assert.rejects(engineThatGets(new WorkerError('out of memory')).advance(1e9), WorkerError));
