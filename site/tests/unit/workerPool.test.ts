// Tests how the worker pool shares builds, runs and workers among gradings, with fake workers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CancelledError } from '../../src/grader/workerClient.ts';
import { useFakeWorkers } from './fakeWorkers.ts';

const { WorkerPool } = await import('../../src/workbench/workerPool.ts');

const ignore = (): void => undefined;
const listener = { onPhase: ignore, onProgress: ignore, onRuns: ignore, onOutcome: ignore };
const select = (run: string) => ({ lang: 'en', lab: 'steps', run });
const wanted = new AbortController().signal;

async function openPool() {
  const log = useFakeWorkers();
  const pool = await WorkerPool.open(ignore);
  return {
    log,
    pool,
    build: (code: string, signal?: AbortSignal) => pool.build({ code }, 'steps', '', 'en', signal),
    check: (code: string, tests: string) =>
      pool.grade({ files: { code }, reusesRuns: true }, select(tests), listener),
    rehearse: (code: string, stages: string[], signal = wanted) =>
      pool.rehearse({ files: { code }, lab: 'steps', raft: '' }, stages.map(select), signal),
  };
}

test('a failure’s cause is found although an older grading has resumed, but not after a newer check', async () => {
  const { pool, build, check } = await openPool();
  await build('old');
  const older = pool.gradeInBackground({ code: 'old' }, select('a|b|c'), wanted, ignore);
  const exam = await check('exam', 'bad|x');
  assert.equal((await older).result.status, 'passed');
  assert.equal((await exam.withCause(0))?.property, 'cause in exam');

  await check('newer', 'a');
  assert.equal(await exam.withCause(1), undefined);
});

test('a check waits for no build that all its callers have aborted', async () => {
  const { log, build, check, rehearse } = await openPool();
  await build('first');
  const edit = new AbortController();
  const others = [
    build('running'),
    assert.rejects(build('outdated', edit.signal), CancelledError),
    rehearse('formatted', ['a'], edit.signal),
    rehearse('checked', ['a'], edit.signal),
  ];
  edit.abort();
  await Promise.all([check('checked', 'a'), ...others]);
  assert.deepEqual(log, ['build first', 'build running', 'build checked', 'run checked a']);

  await build('outdated');
  assert.equal(log.at(-1), 'build outdated');
});

test('cancelling ends the waiting builds too', async () => {
  const { log, pool, build } = await openPool();
  const builds = [build('a'), build('b')].map((result) => assert.rejects(result, CancelledError));
  pool.cancel();
  await Promise.all([...builds, build('b')]);
  assert.deepEqual(log, ['build b']);
});

test('the builds that were asked for last are kept', async () => {
  const { log, build } = await openPool();
  for (const code of 'abacab') await build(code);
  assert.deepEqual(log, ['build a', 'build b', 'build c', 'build b']);
});

test('a check still sees its build’s progress after another caller has joined the build', async () => {
  const { pool, build } = await openPool();
  const phases: string[] = [];
  const onPhase = (phase: string): void => void phases.push(phase);
  await Promise.all([
    pool.grade({ files: { code: 'x' } }, select('a'), { ...listener, onPhase }),
    build('x'),
  ]);
  assert.deepEqual([...new Set(phases)], ['download', 'check', 'compile', 'prepare', 'run']);
});

test('a rehearsal goes on to the earlier tests only if the own tests pass, and the check repeats nothing', async () => {
  const { log, build, check, rehearse } = await openPool();
  await build('x');
  await rehearse('x', ['bad', 'earlier|bad']);
  assert.deepEqual(log, ['build x', 'run x bad']);

  await rehearse('x', ['own', 'earlier|own']);
  assert.deepEqual(log.slice(2), ['run x own', 'run x earlier']);
  await check('x', 'earlier|own');
  assert.equal(log.length, 4);
});

test('a touch device with many cores runs tests in only two workers', async (t) => {
  t.mock.getter(navigator, 'hardwareConcurrency', () => 4);
  t.after(() => Reflect.deleteProperty(globalThis, 'matchMedia'));
  for (const [isTouch, graders] of [
    [false, 4],
    [true, 2],
  ] as const) {
    Object.assign(globalThis, { matchMedia: () => ({ matches: isTouch }) });
    const { build, check } = await openPool();
    await build('code');
    const { mock } = t.mock.method(globalThis, 'Worker');
    await check('code', Array.from({ length: 200 }, (_, i) => i).join('|'));
    assert.equal(mock.callCount(), graders);
  }
});
