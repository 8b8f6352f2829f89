// Tests the logic of the exercise page: finding gaps, sharing code as a link, and finding the exercise that caused a
// failure. A gap is the lines between a STEP and an END comment, which the learner fills in. The page calls an
// exercise a step. solvedFolder(exerciseSet, n) returns the learner's files with the first n exercises solved.
import './svelte.ts';
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { EditorState } from '@codemirror/state';
import { type DecorationSet, EditorView } from '@codemirror/view';
import { render } from 'svelte/server';
import type { Lang } from '../../src/base/lang.ts';
import { encodeCodeLink } from '../../src/cluster/share.ts';
import type { Failure } from '../../src/grader/api.ts';
import {
  type Blame,
  type FailedCheck,
  findSuspects,
  fromBlameAnswer,
  toBlameQuestion,
} from '../../src/steps/blame.ts';
import {
  addCodeUpTo,
  findExerciseAt,
  findGap,
  padEmptyGaps,
  STUBS_FILE,
  solvedFolder,
} from '../../src/steps/folder.ts';
import { gapExtension } from '../../src/steps/gapExtension.ts';
import { decodeFolderLink, encodeFolderLink } from '../../src/steps/link.ts';
import { loadExercises } from '../../src/steps/load.ts';
import type { LogSource } from '../../src/workbench/runLog.ts';
import { root } from './engine.ts';
import { loadGraderApi } from './graders.ts';

const { default: ExerciseVerdict } = await import('../../src/steps/ExerciseVerdict.svelte');
const exerciseSet = await loadExercises('en', true);
const { skeleton, steps } = exerciseSet;
const first = steps[0]!;

const api = await loadGraderApi();
const blame = (check: FailedCheck): Blame =>
  fromBlameAnswer(check, JSON.parse(api.blame(JSON.stringify(toBlameQuestion(check)))));

test('a gap lies between the lines of its marks', () => {
  const gap = (text: string) => findGap(first, { [first.file]: text });
  assert.deepEqual(gap('a\n\t// STEP 1: x\n\tb\n\t// END 1\n'), { code: '\tb\n', first: 2, last: 4 });
  assert.deepEqual(gap('// STEP 1:\n \t// END 1'), { code: '', first: 1, last: 2 });
  for (const text of ['// STEP 1: // END 1', '// END 1\n// STEP 1:\n', '// STEP 1:\n// END 10\n'])
    assert.equal(gap(text), undefined, text);
});

// This test guards against regular expressions that take quadratic time, which would hang on these huge files.
test('a huge file without a gap stays as it is', () => {
  for (const filler of ['\n', ' ', '// STEP 1:', '// STEP 1:\n', 'func (', 'func\n(']) {
    const text = `// STEP 1:\n${filler.repeat(1e6)}`;
    const files = padEmptyGaps(
      [first],
      addCodeUpTo(exerciseSet, { [first.file]: text, [STUBS_FILE]: '' }, 1),
    );
    assert.ok(files[first.file]!.startsWith(text));
    assert.equal(findGap(first, { [first.file]: text }), undefined);
  }
});

test('a link carries a finished Raft, with the line ends of the editor', async () => {
  const folder = solvedFolder(exerciseSet, steps.length);
  const windows = { ...folder, [first.file]: folder[first.file]!.replaceAll('\n', '\r\n') };
  for (const files of [folder, windows])
    assert.deepEqual(await decodeFolderLink(skeleton, (await encodeFolderLink(skeleton, files))!), folder);
  assert.equal(await decodeFolderLink(skeleton, first.name), null);
});

test('a link with too much code is neither made nor opened', async () => {
  for (const text of ['\n'.repeat(5000), 'x'.repeat(200_001), '长'.repeat(70_000)]) {
    const files = { [first.file]: text };
    assert.equal(await encodeFolderLink(skeleton, files), null);
    await assert.rejects(decodeFolderLink(skeleton, (await encodeCodeLink(files))!), { code: 'too-large' });
  }
});

// A verdict reads its run and its log only when the learner asks for them.
const unusedRun = {} as Blame['run'];
const unusedLog = {} as LogSource;

test('a verdict names both exercises that share a function', () => {
  const failure = { message: { en: 'wrong', zh: '不对' } } as Failure;
  /** Renders a verdict that blames exercise number `open`. Returns the heading, and the linked exercise, if any. */
  function shown(lang: Lang, open: number, kind: Blame['kind'] = 'wrong'): (string | undefined)[] {
    const blamed = {
      failure,
      run: unusedRun,
      cluster: undefined,
      exercise: steps[open - 1]!,
      kind,
      lines: [],
    };
    const props = {
      lang,
      blamed,
      exercises: steps,
      currentNumber: open,
      suspects: [],
      focused: undefined,
      searching: false,
      stale: false,
      ongo() {},
      onwatch: undefined,
      log: unusedLog,
      onsource() {},
      files: {},
    };
    const { body } = render(ExerciseVerdict, { props });
    return [/<h2[^>]*>([^<]*)/, /href="#(\w+)/].map((part) => part.exec(body)?.[1]);
  }

  assert.deepEqual(shown('en', 19), ['The mistake is in step 19, or in step 12 below it', 'store']);
  assert.deepEqual(shown('zh', 23), ['错误在第 23 步，或它下面的第 14 步', 'commit']);
  assert.deepEqual(shown('en', 12), ['Step 12 isn’t right yet', undefined]);
  assert.deepEqual(shown('en', 19, 'unwritten'), ['Step 19 isn’t written yet', undefined]);
});

test('a verdict describes its test case, also if two exercises share the function', () => {
  const failure = { message: { en: 'S0 is a follower', zh: '' } } as Failure;
  for (const open of [12, 19]) {
    const failed = [{ index: 0, test: 'own/store', failure }];
    const blamed = blame({ steps, upTo: open, failed, files: solvedFolder(exerciseSet, open) });
    assert.equal(blamed.exercise?.number, open);
    const rest = {
      suspects: [],
      focused: undefined,
      searching: false,
      stale: false,
      ongo() {},
      onwatch: undefined,
      log: unusedLog,
      onsource() {},
      files: {},
    };
    const { body } = render(ExerciseVerdict, {
      props: { lang: 'en', blamed, exercises: steps, currentNumber: open, ...rest },
    });
    assert.match(body, /We tried this case: S0 is a follower/);
    assert.equal(/Steps 12 and 19 share/.test(body), open === 19);
  }
});

test('a verdict includes the cause that identified the exercise', () => {
  const files = solvedFolder(exerciseSet, 2);
  const failure = { message: { en: 'no leader', zh: '' } } as Failure;
  const lines = [
    { file: first.file, line: findGap(first, files)!.first + 1, role: { en: 'votes', zh: '投票' } },
  ];
  const explained = { ...failure, cause: { lines } } as Failure;
  const cluster = { index: 7, test: 'steps/timer', failure };
  const check = { steps, upTo: 2, failed: [cluster], files };

  assert.deepEqual(blame(check), { failure, run: cluster, cluster, kind: 'probable', lines: [] });
  assert.deepEqual(blame({ ...check, explained }), {
    failure: explained,
    run: { ...cluster, failure: explained },
    cluster,
    kind: 'probable',
    lines,
    exercise: first,
  });
});

test('the grader contains no solutions', () => {
  const wasm = readFileSync(`${root}site/public/toolchain/grader.wasm`);
  for (const { name } of steps) assert.ok(!wasm.includes(`//gap ${name}\n`), name);
});

test('an error belongs to the exercise whose gap or function contains it', () => {
  const files = solvedFolder(exerciseSet, steps.length);
  for (const step of steps) {
    assert.equal(findExerciseAt(steps, files, step.file, findGap(step, files)!.first + 1), step);
    assert.equal(findExerciseAt(steps, files, step.file, 1), undefined);
  }

  // Go reports "missing return" at the end of a function, outside the gap. That error is attributed to the function's
  // exercise only if the learner has written code in the gap.
  const late = steps[6]!;
  const atEnd = (folder: typeof files) =>
    findExerciseAt(steps, folder, late.file, findGap(late, folder)!.last + 1);
  assert.equal(atEnd(files), late);
  assert.equal(atEnd(solvedFolder(exerciseSet, 6)), undefined);
});

test('a brace that is missing from any solution gives one error, in the right gap', () => {
  const files = solvedFolder(exerciseSet, steps.length);
  for (const { name, file, solution, number } of steps)
    for (const { index } of solution.matchAll(/\}/g)) {
      const broken = solution.slice(0, index) + solution.slice(index + 1);
      const folder = { ...files, [file]: files[file]!.replace(solution, broken) };
      const { problems } = JSON.parse(api.check(JSON.stringify(folder), 'raft-steps'));
      const gap = findGap(steps[number - 1]!, folder)!;

      assert.equal(problems.length, 1, name);
      assert.match(problems[0].reason.en, /never closed/, name);
      assert.ok(gap.first < problems[0].line && problems[0].line < gap.last, name);
    }
});

test('a folded editor shows the gap of another exercise only if it has code', () => {
  /**
   * Sets up the editor for an exercise, and returns the numbers in the STEP comments that are not folded away. The
   * parameter `solved` is the number of exercises that are already solved.
   */
  function marks(exerciseNumber: number, solved: number, folded = true): number[] {
    const doc = padEmptyGaps(steps, solvedFolder(exerciseSet, solved))[steps[exerciseNumber - 1]!.file]!;
    const extensions = gapExtension({ exerciseNumber, folded, hidden: String, unfold() {}, refused() {} });
    const state = EditorState.create({
      doc,
      extensions,
      selection: { anchor: doc.indexOf(`END ${exerciseNumber}\n`) },
    });
    const [decorations] = state.facet(EditorView.decorations) as DecorationSet[];
    return [...doc.matchAll(/STEP (\d+)/g)].flatMap(({ 1: number, index }) => {
      let hidden = false;
      decorations!.between(index, index, (from, to) => void (hidden ||= from < to));
      return hidden ? [] : Number(number);
    });
  }

  // `sameFunction` is the number of an earlier exercise that has a gap in the same function, or 0.
  for (const { number, sameFunction } of steps)
    assert.deepEqual(marks(number, number - 1), sameFunction ? [number, sameFunction] : [number]);
  assert.deepEqual(marks(12, 19), [19, 12]);
  assert.ok(marks(12, 11, false).includes(19));
});

test('a failed exam lists the exercise of the cause, and then the suspects for the property', () => {
  const failure = { property: 'Apply Order' } as Failure;
  const named = (upTo: number, more: Partial<Blame> = {}) =>
    findSuspects(exerciseSet, upTo, {
      failure,
      run: unusedRun,
      cluster: undefined,
      kind: 'probable',
      lines: [],
      ...more,
    }).map((s) => s.number);
  assert.deepEqual(named(20), [16]);
  assert.deepEqual(named(26), [16, 26, 25, 22]);
  assert.deepEqual(named(26, { exercise: steps[24]! }), [25, 16, 26, 22]);
  assert.deepEqual(named(26, { exercise: first, kind: 'wrong' }), []);
});
