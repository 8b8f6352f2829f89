// Which step a failure names.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Failure } from '../../src/grader/api.ts';
import { blame, plain, withCause } from '../../src/steps/blame.ts';
import type { Step } from '../../src/steps/steps.ts';

const file = 'raft/election.go';
const steps = ['a', 'b', 'c'].map(
  (name, i) => ({ number: i + 1, name, file, given: '', tests: [`steps/${name}`, `own/${name}`] }) as Step,
);
/** Step n has its code in line 3n-1. */
const folder = (...gaps: string[]) => ({
  [file]: gaps.map((code, i) => `// STEP ${i + 1}:\n${code}\n// END ${i + 1}\n`).join(''),
});
const written = folder('x', 'y', 'z');
const failure = (en: string, ...lines: number[]) =>
  ({
    message: { en, zh: '错' },
    ...(lines.length > 0 && { cause: { lines: lines.map((line) => ({ file, line })) } }),
  }) as Failure;
const failed = (...tests: string[]) =>
  tests.map((name, index) => ({ index, test: name, failure: failure(name) }));

test('the first step whose own check fails has the mistake', () => {
  const blamed = blame(steps, failed('steps/a', 'own/b', 'own/c'), written);
  assert.deepEqual([blamed.step?.name, blamed.kind, blamed.failure.message.en], ['b', 'wrong', 'own/b']);
  const { step, lines } = withCause(blamed, failure('', 2, 5, 5), steps, written);
  assert.deepEqual([step?.name, lines.map((l) => l.line)], ['b', [5]]);
});

test('an empty gap is no mistake', () => {
  const { step, kind } = blame(steps, failed('own/b', 'own/c'), folder('x', '', 'z'));
  assert.deepEqual([step?.name, kind], ['b', 'unwritten']);
});

test('an empty gap whose own check passes hides no failure', () => {
  const files = folder('x', '', 'z');
  const { step, kind, failure } = blame(steps, failed('steps/a', 'own/c'), files);
  assert.deepEqual([step?.name, kind, failure.message.en], ['c', 'wrong', 'own/c']);
  assert.equal(blame(steps, failed('steps/c'), files).step, undefined);
});

test('a function with two written gaps names both steps', () => {
  const named = (soFar: Step[], later: string, between = '') => {
    const text = `\nfunc f() {\n// STEP 3:\n${later}\n// END 3\n${between}\n// STEP 1:\nx\n// END 1\n}\n`;
    const { step, kind, failure } = blame(soFar, failed('own/a'), { [file]: text });
    return [step?.name, kind, /Steps 1 and 3/.test(failure.message.en)];
  };
  assert.deepEqual(named(steps, 'z'), ['c', 'probable', true]);
  assert.deepEqual(named(steps.slice(0, 1), 'z'), ['a', 'probable', true]);
  assert.deepEqual(named(steps, ''), ['a', 'wrong', false]);
  assert.deepEqual(named(steps, 'z', '}\nfunc g() {'), ['a', 'wrong', false]);
});

test('a crash marks its line', () => {
  const crash = { index: 0, test: 'own/c', failure: failure('It crashes at election.go:8') };
  assert.equal(blame(steps, [crash], written).lines[0]?.line, 8);
});

test('a failing cluster names a step only if its cause lies in one gap', () => {
  const blamed = blame(steps, failed('steps/c'), written);
  const named = (...lines: number[]) => withCause(blamed, failure('', ...lines), steps, written).step?.name;
  assert.equal(blamed.step, undefined);
  assert.deepEqual([named(), named(1), named(2, 20), named(2, 8)], [undefined, undefined, 'a', undefined]);
});

test('sentences use the stage’s names', () => {
  assert.equal(plain('server 1 and servers [0 2] wait for 5s of virtual time'), 'S1 and S0, S2 wait for 5s.');
  assert.equal(plain('服务器 1 没有投票'), 'S1 没有投票。');
});
