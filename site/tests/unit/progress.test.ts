// Tests how a learner's progress is encoded, stored, and merged between tabs, devices and releases.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decodeProgress,
  emptyProgress,
  encodeProgress,
  type ProgressData,
  ProgressError,
  ProgressStore,
} from '../../src/progress/progress.ts';
import { fakeBrowser } from './fakeBrowser.ts';
import { memoryStorage } from './memoryStorage.ts';

const ids = ['03-majority/two-of-five', '03-majority/why-odd'];
const done = { ...emptyProgress(), done: new Set(ids) };

test('progress survives encoding and decoding', () => {
  const all: ProgressData = {
    ...done,
    answered: { [ids[0]!]: ['2026-12-23', 2] },
    quiz: { before: { day: '2026-12-01', right: ['terms'], of: 12 } },
  };
  assert.deepEqual(decodeProgress(encodeProgress(all)), all);
});

test('a file without review data is still read', () => {
  assert.deepEqual(decodeProgress(`{"raftlab":"progress","version":1,"done":${JSON.stringify(ids)}}`), done);
});

/** Invalid progress files: a description, the file's text, and the expected error code. */
const bad: [string, string, ProgressError['code']][] = [
  ['nothing', '', 'foreign'],
  ['an image', '\u0089PNG\r\n', 'foreign'],
  ['null', 'null', 'foreign'],
  ['a list', '[1]', 'foreign'],
  ['another program’s JSON', '{"name":"x","version":1}', 'foreign'],
  ['much', `{"raftlab":"progress","version":1,"done":["${'a'.repeat(500_000)}/b"]}`, 'foreign'],
  ['ours, cut short', encodeProgress(done).slice(0, -12), 'damaged'],
  ['ours, with strange ids', '{"raftlab":"progress","version":1,"done":["<script>"]}', 'damaged'],
  ['ours, without a list', '{"raftlab":"progress","version":1}', 'damaged'],
  ['ours, without a version', '{"raftlab":"progress","done":[]}', 'damaged'],
  [
    'ours, with a strange day',
    '{"raftlab":"progress","version":1,"done":[],"answered":{"a/b":["now",1]}}',
    'damaged',
  ],
  ['ours, with a strange quiz', '{"raftlab":"progress","version":1,"done":[],"quiz":{"after":7}}', 'damaged'],
  ['a newer one', '{"raftlab":"progress","version":4,"done":{}}', 'newer'],
];
for (const [name, text, code] of bad) {
  test(`refused: ${name}`, () => {
    assert.throws(
      () => decodeProgress(text),
      (e) => e instanceof ProgressError && e.code === code,
    );
  });
}

// The localStorage keys of the progress, of a second copy, and of the backup of damaged progress. The copy exists
// because the earliest releases drop unknown fields when they write to KEY.
const KEY = 'raftlab-progress-3';
const OLD_KEY = 'raftlab-progress';
const COPY = 'raftlab-progress-copy';
const BROKEN = 'raftlab-progress-broken';

// Versions 1 and 2 stored an exam under the IDs of its lab parts. Each case has the old IDs and the IDs that they gain.
for (const [what, old, gained] of [
  ['an exam', 'steps/timer code/election', 'exams/election'],
  ['a lab part before any exercise', 'code/election', ''],
  ['a lab part after an exercise', 'steps/timer code/election lab/code/election', ''],
  ['both', 'steps/timer code/election lab/code/election both/code/election', 'exams/election'],
  ['a rewrite', 'rewrite/code/persistence rewrite/code/partition', 'rewrites/persistence'],
  ['half of an exam', 'steps/timer code/persistence rewrite/code/partition', ''],
  [
    'an exam with one part from the lab',
    'steps/timer code/persistence code/partition lab/code/partition',
    '',
  ],
] as const) {
  test(`version 1 is converted: ${what}`, () => {
    const oldIds = old.split(' ');
    const answered = Object.fromEntries(oldIds.map((id) => [id, ['2026-12-28', 0]]));
    const text = JSON.stringify({ raftlab: 'progress', version: 1, done: oldIds, answered });
    const want = [...oldIds.filter((id) => /^(steps|code)\//.test(id)), ...(gained ? [gained] : [])];

    const storage = memoryStorage({ [OLD_KEY]: text });
    for (const found of [
      decodeProgress(text),
      new ProgressStore(() => storage).all,
      new ProgressStore(() => storage).all,
    ]) {
      assert.deepEqual(found.done, new Set(want));
      assert.deepEqual(found.answered, Object.fromEntries(want.map((id) => [id, ['2026-12-28', 0]])));
    }
  });
}

test('an unmarked lab part of version 1 finishes no exercise that the drafts haven’t reached', () => {
  const { texts } = fakeBrowser();
  texts.set(
    OLD_KEY,
    '{"raftlab":"progress","version":1,"done":["steps/timer","code/election","code/compaction"]}',
  );
  texts.set('raftlab-steps/0', JSON.stringify({ 'raft/raft.go': '// STEP 9: follow' }));
  const converted = [...new ProgressStore(() => localStorage).all.done].filter(
    (id) => !/^(steps|code)/.test(id),
  );
  assert.deepEqual(converted, ['exams/election', 'rewrites/compaction']);
});

test('in version 3, a lab part is never taken for an exam', () => {
  const storage = memoryStorage();
  new ProgressStore(() => storage).add(new Set(['steps/timer', 'code/election']));
  assert.deepEqual(new ProgressStore(() => storage).all.done, new Set(['steps/timer', 'code/election']));
});

const score = (day: string) => ({ day, right: ['terms'], of: 12 });

test('two tabs don’t overwrite each other’s progress', () => {
  const storage = memoryStorage();
  const a = new ProgressStore(() => storage);
  const b = new ProgressStore(() => storage);
  a.add(new Set([ids[0]!]));
  b.add(new Set([ids[1]!]));
  assert.deepEqual(decodeProgress(storage.getItem(KEY)!).done, new Set(ids));
});

test('two tabs that write at the same time lose nothing, and then stop rewriting', () => {
  const storage = memoryStorage();
  const a = new ProgressStore(() => storage);
  const b = new ProgressStore(() => storage);
  a.merge({ ...done, answered: { 'x/a': ['2026-12-01', 1] }, quiz: { before: score('2026-12-01') } });
  const first = [...storage.texts];
  storage.texts.clear(); // tab `b` cannot yet see what tab `a` wrote
  b.merge({ ...done, answered: { 'x/b': ['2026-12-01', 1] }, quiz: { before: score('2026-12-01') } });

  // The delayed write of tab `a` now arrives. Both tabs read the storage again, as they would on a storage event.
  for (const [key, text] of first) storage.setItem(key, text);
  b.load();
  a.load();
  const both = [...storage.texts];
  assert.deepEqual(Object.keys(decodeProgress(storage.getItem(KEY)!).answered), ['x/a', 'x/b']);

  b.load();
  a.load();
  assert.deepEqual([...storage.texts], both, 'each writes again after the other');
});

test('the quiz and the reviews are restored after a tab of the first release drops them', () => {
  const storage = memoryStorage();
  const all = { ...done, answered: { [ids[0]!]: ['2026-12-01', 2] }, quiz: { before: score('2026-12-01') } };
  new ProgressStore(() => storage).merge(all as ProgressData);
  storage.setItem(OLD_KEY, '{"raftlab":"progress","version":1,"done":["01-one-decider/why-one"]}');
  const now = new ProgressStore(() => storage).all;
  assert.deepEqual(now.done, new Set([...ids, '01-one-decider/why-one']));
  assert.deepEqual([now.answered, now.quiz], [all.answered, all.quiz]);
  assert.deepEqual(decodeProgress(storage.getItem(KEY)!), now);
});

test('fields of a later release stay, also in a file', () => {
  const later = {
    raftlab: 'progress',
    version: 3,
    done: [...ids, '15-later/task/step'],
    answered: { [ids[0]!]: ['2026-12-01', 2, { ease: 2.5 }] },
    quiz: { before: { ...score('2026-12-01'), seconds: 90 }, midterm: [1, 2] },
    badges: { first: true },
  };
  const storage = memoryStorage({ [KEY]: JSON.stringify(later) });
  const store = new ProgressStore(() => storage);
  store.add(new Set(['01-one-decider/why-one']));
  for (const text of [storage.getItem(KEY)!, encodeProgress(decodeProgress(encodeProgress(store.all)))]) {
    const { done: d, answered, ...rest } = JSON.parse(text) as typeof later;
    assert.deepEqual(d, ['01-one-decider/why-one', ...ids, '15-later/task/step']);
    assert.deepEqual(answered[ids[0]!], later.answered[ids[0]!]);
    assert.deepEqual(rest, { raftlab: 'progress', version: 3, quiz: later.quiz, badges: later.badges });
  }
});

for (const key of [KEY, OLD_KEY, COPY]) {
  test(`a later format in ${key} is never overwritten`, () => {
    const text = '{"raftlab":"progress","version":4,"done":{}}';
    const storage = memoryStorage({ [key]: text });
    const store = new ProgressStore(() => storage);
    assert.equal(store.add(new Set(ids)), 2);
    assert.equal(store.storageError, 'newer');
    assert.deepEqual([...storage.texts], [[key, text]]);
  });
}

test('the valid parts of damaged progress are used, and the original is backed up', () => {
  const broken = `{"raftlab":"progress","version":1,"done":["${ids[0]}",7],"answered":{"a/b":"x"},"quiz":[]}`;
  for (const [text, kept] of [
    [broken, [ids[0]!]],
    ['another program’s text', []],
    [encodeProgress(done).slice(0, -12), []],
    ['null', []],
  ] as const) {
    const storage = memoryStorage({ [KEY]: text });
    const store = new ProgressStore(() => storage);
    store.add(new Set([ids[1]!]));
    assert.deepEqual(decodeProgress(storage.getItem(KEY)!).done, new Set([...kept, ids[1]!]));
    assert.equal(storage.getItem(BROKEN), `${text}\n`);
  }
});

test('if storage is denied, progress stays in memory and the error is reported', () => {
  const s = new ProgressStore(() => {
    throw new Error('denied');
  });
  assert.equal(s.storageError, 'refused');
  assert.equal(s.add(new Set(ids)), 2);
  assert.deepEqual(s.all.done, new Set(ids));
});

test('if storage is full, progress stays in memory and the error is reported', () => {
  const s = new ProgressStore(() => ({
    getItem: () => null,
    setItem: () => {
      throw new Error('quota');
    },
  }));
  assert.equal(s.storageError, '');
  s.add(new Set(ids));
  assert.equal(s.storageError, 'refused');
});

test('merging keeps the later answer, the first "before" quiz, and the last "after" quiz', () => {
  const storage = memoryStorage();
  const s = new ProgressStore(() => storage);
  s.merge({
    ...emptyProgress(),
    answered: { 'a/b': ['2026-12-05', 2], 'a/c': ['2026-12-05', 2] },
    quiz: { before: score('2026-12-02'), after: score('2026-12-20') },
  });
  s.merge({
    ...emptyProgress(),
    answered: { 'a/b': ['2026-12-06', 0], 'a/c': ['2026-12-04', 0] },
    quiz: { before: score('2026-12-01'), after: score('2026-12-19') },
  });
  assert.deepEqual(s.all.answered, { 'a/b': ['2026-12-06', 0], 'a/c': ['2026-12-05', 2] });
  assert.equal(s.all.quiz.before!.day, '2026-12-01');
  assert.equal(s.all.quiz.after!.day, '2026-12-20');
});

test('a tab of an earlier release can still save its progress, which is then merged', () => {
  const old = (...list: string[]): string => JSON.stringify({ raftlab: 'progress', version: 1, done: list });
  const storage = memoryStorage({ [OLD_KEY]: old('steps/timer'), [COPY]: old('steps/timer') });
  const store = new ProgressStore(() => storage);
  store.add(new Set(ids));
  for (const key of [OLD_KEY, COPY]) assert.equal(storage.getItem(key), old('steps/timer'));

  storage.setItem(OLD_KEY, old('steps/timer', 'code/election'));
  store.load();
  assert.deepEqual(store.all.done, new Set([...ids, 'steps/timer', 'code/election', 'exams/election']));
});

test('an old lab pass finishes no exercise when a draft reaches its exercise later', () => {
  const { texts } = fakeBrowser();
  texts.set(OLD_KEY, '{"raftlab":"progress","version":1,"done":["steps/timer","code/election"]}');
  for (const draft of ['// STEP 2:', '// STEP 9:']) {
    texts.set('raftlab-steps/0', JSON.stringify({ 'raft/raft.go': draft }));
    assert.deepEqual(
      new ProgressStore(() => localStorage).all.done,
      new Set(['steps/timer', 'code/election', 'rewrites/election']),
    );
  }
});
