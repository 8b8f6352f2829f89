// Checks the structure of the lessons, the quiz, and the Raft lab's hints and handouts, without running a cluster.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { initialPageScenario } from '../../src/lesson/initialScenario.ts';
import { lessonNames } from '../../src/lesson/names.mjs';
import { buildPages, parseSections } from '../../src/lesson/pages.ts';
import { EVENT_KEYS, lessonSchema, questionSchema, STATE_KEYS } from '../../src/lesson/schema.ts';
import { readLabFile, readLesson } from './course.ts';

const names = lessonNames() as string[];
/** A lesson.json without stories (narrated animations). */
const FIXTURE = readFileSync(new URL('../fixtures/lesson.json.txt', import.meta.url), 'utf8');
const HANDOUTS = ['raft/handout/en.md', 'raft/handout/zh.md'];

for (const [i, name] of names.entries()) {
  test(`${name}: both texts have everything that lesson.json names`, () => {
    assert.match(name, new RegExp(`^${String(i).padStart(2, '0')}-[a-z0-9-]+$`));
    const { tasks, questions } = readLesson(name);
    const want = [
      ...tasks.map((t) => `::task{id=${t.id}}`),
      ...questions.map((q) => `::question{id=${q.id}}`),
    ];

    const [en, zh] = ['en', 'zh'].map((lang) => {
      const page = readLabFile(`lessons/${name}/${lang}.md`);
      assert.match(page, /^---\ntitle: .+\ndescription: .+\nminutes: [1-9]\d*\n---\n/);
      assert.match(page, /\n## (In short|小结)\n\n(::picture.+\n\n)?(- .+\n){4,}$/);
      const directives = page.split('\n\n').filter((p) => p.startsWith('::'));
      return { page, directives: directives.map((d) => d.trim()) };
    });

    assert.deepEqual(en!.directives, zh!.directives);
    assert.deepEqual(
      en!.directives.filter((d) => !/^::(figure16$|story\{|picture\{)/.test(d)).sort(),
      want.sort(),
    );

    const words = en!.page.split(/\s+/).length;
    const characters = zh!.page.match(/\p{Script=Han}/gu)!.length;
    assert.ok(words < 1430 && characters < 2600, `${words}, ${characters}`);
    assert.ok(i === 0 || (words > 300 && characters > 450), `${words}, ${characters}`);
  });
}

test('the quiz asks about lessons that exist', () => {
  const quiz = JSON.parse(readLabFile('lessons/quiz/questions.json')) as { lesson: string }[];
  assert.equal(quiz.length, 12);
  for (const { lesson: about, ...q } of quiz) {
    questionSchema.parse(q);
    assert.ok(names.includes(about), about);
  }
});

test('a mistake in a lesson is found and named', () => {
  const good = FIXTURE;
  for (const [old, wrong, message] of [
    ['"script":', '"scripts":', 'script'],
    ['"event": "campaign"', '"event": "campain"', 'campain'],
    ['"event": "campaign"}', '"event": "campaign", "term": 3}', 'term has no meaning here'],
    ['"server": "leader"', '"server": "boss"', 'leader'],
    ['"do": "crash any"', '"do": "smash any"', 'expected an action'],
    ['"do": "crash any"', '"do": "crash any", "server": "S1"', 'server has no meaning in an action'],
    ['"do": "crash any"', '"event": "crash"', 'a checklist begins with an action'],
    ['"id": "two-sides"', '"id": "two-of-five"', 'an id is used twice'],
    ['"zh": "一台。"', '"zh": ""', 'zh'],
    ['"sizes": [2, 2],', '"sizes": [2, 2], "while": [{}],', 'expected an event or a state'],
    ['"correct": true', '"correct": false', 'no choice is correct'],
  ] as const) {
    const bad = good.replace(old, wrong);
    assert.notEqual(bad, good, old);
    const { error } = lessonSchema.safeParse(JSON.parse(bad));
    assert.ok(error?.message.includes(message), `${wrong}: ${error?.message}`);
  }
});

test('a lesson with `pages` and ::cluster is read', () => {
  const file = JSON.parse(FIXTURE);
  const lesson = lessonSchema.parse(file);
  const pages = buildPages(lesson, parseSections(`Text\n\n::cluster\n\n${'## Page\n\n'.repeat(5)}`), 'Title');
  assert.deepEqual(initialPageScenario(lesson, pages[4]!).actions, file.pages[5]);
});

test('both handouts have the same headings', () => {
  const [en, zh] = HANDOUTS.map((file) => readLabFile(file).match(/^#+ /gm));
  assert.deepEqual(en, zh);
});

test('FORMAT.md has a row for each predicate', () => {
  const rows = readLabFile('lessons/FORMAT.md')
    .match(/^\|[^|]*\|/gm)!
    .join();
  for (const name of Object.keys({ ...EVENT_KEYS, ...STATE_KEYS }))
    assert.ok(rows.includes(`\`${name}\``), name);
});

// Markdown prints asterisks literally in some places that are common in Chinese text (CommonMark, section 6.2).
// Asterisks between a full stop and a Chinese character cannot close an emphasis. Asterisks between a Chinese
// character and a quotation mark cannot open one.
test('each run of asterisks opens or closes an emphasis', () => {
  for (const file of [...names.flatMap((n) => [`lessons/${n}/en.md`, `lessons/${n}/zh.md`]), ...HANDOUTS]) {
    for (const line of readLabFile(file).split('\n')) {
      if (line.startsWith('    ')) continue;
      const s = line.replace(/`[^`]*`/g, 'x');
      let open = '';
      for (const { 0: run, index } of s.matchAll(/\*+/g)) {
        let before = [...s.slice(0, index)].at(-1) ?? ' ';
        let after = [...s.slice(index + run.length)][0] ?? ' ';
        // The rule for closing an emphasis is the mirror image of the rule for opening one.
        if (run === open) [before, after] = [after, before];
        const mark = /[\p{P}\p{S}]/u;
        const works = !/\s/.test(after) && !(mark.test(after) && !/\s/.test(before) && !mark.test(before));
        assert.ok(works, `${file}: ${line}`);
        open = run === open ? '' : run;
      }
      assert.equal(open, '', `${file}: ${line}`);
    }
  }
});
