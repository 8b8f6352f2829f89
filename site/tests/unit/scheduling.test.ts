// Tests how gradings share the grader workers, with fake workers: the order of jobs, and the division of runs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as nextTask } from 'node:timers/promises';
import type { Json, Outcome } from '../../src/grader/api.ts';
import { CancelledError } from '../../src/grader/workerClient.ts';
import { JobQueue, type Urgency } from '../../src/workbench/jobQueue.ts';
import { executeRuns, type RunPlan, type StartedRuns } from '../../src/workbench/runs.ts';

/** Returns a queue whose jobs end when the test says so. `starts` lists the jobs' names as they start. */
function manualJobs() {
  const queue = new JobQueue();
  const starts: string[] = [];
  const turns: { turn: AbortSignal; finish(value: string): void }[] = [];
  const add = (name: string, urgency: Urgency, signal?: AbortSignal): Promise<string> =>
    queue.run(
      urgency,
      (turn) =>
        new Promise<string>((finish) => {
          starts.push(name);
          turns.push({ turn, finish });
        }),
      signal,
    );
  const finishActive = async (): Promise<void> => {
    turns.at(-1)!.finish(starts.at(-1)!);
    await nextTask();
    await nextTask();
  };
  return { queue, starts, turns, add, finishActive };
}

test('a check interrupts the earlier tests, which resume before a rehearsal', async () => {
  const { queue, starts, turns, add, finishActive } = manualJobs();
  const results = [add('earlier', 'background'), add('rehearsal', 'speculative'), add('check', 'foreground')];
  assert.deepEqual(
    turns.map(({ turn }) => turn.aborted),
    [true, false],
  );

  turns[0]!.finish('a result of the interrupted turn');
  for (const _ of results) await finishActive();
  assert.deepEqual(starts, ['earlier', 'check', 'earlier', 'rehearsal']);
  assert.deepEqual(await Promise.all(results), ['earlier', 'rehearsal', 'check']);
  assert.ok(queue.idle);
});

test('a check’s second stage starts before an older job can take the workers', async () => {
  const { starts, add, finishActive } = manualJobs();
  void add('old', 'background');
  void add('first stage', 'foreground').then(() => add('second stage', 'background'));
  await finishActive();
  await finishActive();
  assert.deepEqual(starts, ['old', 'first stage', 'second stage', 'old']);
});

test('a cancelled job loses its turn, and a waiting one never starts', async () => {
  const { queue, starts, turns, add } = manualJobs();
  const edit = new AbortController();
  const jobs = [add('running', 'background', edit.signal), add('waiting', 'speculative', edit.signal)];
  edit.abort();
  jobs.push(add('late', 'foreground', edit.signal));

  await Promise.all(jobs.map((job) => assert.rejects(job, CancelledError)));
  await nextTask();
  assert.deepEqual(starts, ['running']);
  assert.ok(turns[0]!.turn.aborted && queue.idle);
});

/** Returns a plan for the tests whose names are the letters of `names`. `executed` lists the runs of the workers. */
function fakePlan(names: string, maxWorkers: number, started: StartedRuns = new Map()) {
  const runs = [...names].map((name) => ({ part: 'steps', test: name, seed: 1 }));
  const executed: string[] = [];
  const outcomes: string[] = [];
  const plan: RunPlan = {
    runs,
    started,
    maxWorkers,
    prepareWorker: async (n) => {
      let known = '';
      return {
        run: async (i) => {
          executed.push(names[i]!);
          // The workers have different speeds, so the runs end out of order.
          for (let k = 0; k <= n; k++) await nextTask();
          return { outcome: names[i]!.toUpperCase() as Json<Outcome> };
        },
        // The outcome of the test "!" makes all later tests unnecessary.
        pending: async (finished) => {
          known += finished;
          return [...runs.keys()].slice(0, known.includes('!') ? names.indexOf('!') : undefined);
        },
      };
    },
    onResponse: (i, { outcome }) => (outcomes[i] = outcome),
  };
  return { plan, executed, outcomes };
}
const uninterrupted = new AbortController().signal;

test('the outcomes depend on neither the number of workers nor the rehearsed runs, and no run repeats', async () => {
  for (const workers of [1, 2, 6])
    for (const rehearsed of ['a', 'gc', 'abcdefg']) {
      const rehearsal = fakePlan(rehearsed, 1);
      await executeRuns(rehearsal.plan, uninterrupted);
      const { plan, executed, outcomes } = fakePlan('abcdefg', workers, rehearsal.plan.started);
      await executeRuns(plan, uninterrupted);

      assert.equal(outcomes.join(''), 'ABCDEFG');
      assert.equal([...rehearsal.executed, ...executed].sort().join(''), 'abcdefg');
    }
});

test('no run starts once the schedule has dropped it, also if the failure is from an earlier grading', async () => {
  const first = fakePlan('ab!cd', 1);
  await executeRuns(first.plan, uninterrupted);
  assert.equal(first.executed.join(''), 'ab!');

  const second = fakePlan('xa!cd', 1, first.plan.started);
  await executeRuns(second.plan, uninterrupted);
  assert.equal(second.executed.join(''), 'x');
});

test('a grading doesn’t wait for a run that has become unnecessary', async () => {
  const { plan, outcomes } = fakePlan('!ab', 2, new Map([['steps/a 1', new Promise(() => {})]]));
  await executeRuns(plan, uninterrupted);
  assert.deepEqual(outcomes, ['!']);
});

test('an interrupted grading starts and reports no more runs, and its successor takes over the last one', async () => {
  const turn = new AbortController();
  const first = fakePlan('abc', 1);
  const interrupted = assert.rejects(executeRuns(first.plan, turn.signal));
  while (first.executed.length === 0) await Promise.resolve();
  turn.abort();

  const second = fakePlan('abc', 1, first.plan.started);
  await Promise.all([interrupted, executeRuns(second.plan, uninterrupted)]);
  assert.deepEqual([first.executed, first.outcomes], [['a'], []]);
  assert.deepEqual([second.executed, second.outcomes.join('')], [['b', 'c'], 'ABC']);
});

test('a grading doesn’t wait for a worker that is still loading the program', async () => {
  const { plan, outcomes } = fakePlan('ab', 2);
  const prepareWorker: RunPlan['prepareWorker'] = (n) =>
    n === 0 ? plan.prepareWorker(0) : new Promise(() => {});
  await executeRuns({ ...plan, prepareWorker }, uninterrupted);
  assert.equal(outcomes.join(''), 'AB');
});

test('a run whose worker was terminated is executed again by the next grading', async () => {
  const { plan, outcomes } = fakePlan('a', 1);
  const prepareWorker: RunPlan['prepareWorker'] = async () => ({
    pending: async () => [0],
    run: () => Promise.reject(new CancelledError('ended')),
  });
  await assert.rejects(executeRuns({ ...plan, prepareWorker }, uninterrupted), CancelledError);
  await executeRuns(plan, uninterrupted);
  assert.deepEqual(outcomes, ['A']);
});
