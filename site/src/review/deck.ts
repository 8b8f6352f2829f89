// Collects the flash cards for the review page when the site is built. There is a card for each question of a lesson,
// each prediction of a task, and each case of the bug clinic.
import { getCollection } from 'astro:content';
import { href } from '../base/i18n.ts';
import type { Lang } from '../base/lang.ts';
import { reindent } from '../clinic/cases.ts';
import { CASES, STUDIES } from '../clinic/loadCases.ts';
import { clinicMessages } from '../clinic/messages.ts';
import type { Question, Text } from '../lesson/scenarios.ts';
import { asSentence } from '../player/format.ts';

export interface Card {
  /** The title of the lesson, task or case that the card comes from. `href` links to it. */
  title: string;
  href: string;
  question: Question;
}

/** Returns all cards, keyed by the ID under which the learner's progress stores them. */
export async function buildDeck(lang: Lang): Promise<Record<string, Card>> {
  const cards: Record<string, Card> = {};

  // The cards are sent to the browser, so keep them small by including only the page's language.
  const localize = (t: Text | string): Text => {
    const s = typeof t === 'string' ? t : t[lang];
    return { en: '', zh: '', [lang]: s };
  };
  const buildQuestion = (id: string, prompt: Text | string, choices: Question['choices']): Question => ({
    id,
    prompt: localize(prompt),
    choices: choices.map((c) => ({ text: localize(c.text), correct: c.correct, why: localize(c.why) })),
  });

  const lessons = await getCollection('lessons', (l) => l.data.lang === lang);
  for (const { name, title, lesson } of lessons.map((l) => l.data)) {
    const page = `lessons/${name}/`;
    for (const q of lesson.questions)
      cards[`${name}/${q.id}`] = {
        title,
        href: href(lang, `${page}#question-${q.id}`),
        question: buildQuestion(q.id, q.prompt, q.choices),
      };

    // A task starts by asking the learner to predict an outcome. The card asks that question again, and uses the
    // task's success message as the explanation.
    for (const t of lesson.tasks)
      if (t.expect)
        cards[`${name}/${t.id}`] = {
          title: `${title}: ${t.title[lang]}`,
          href: href(lang, `${page}#task-${t.id}`),
          question: buildQuestion(
            t.id,
            t.expect.prompt,
            t.expect.choices.map((c) => ({ text: c.text, correct: c.correct ?? false, why: t.won.text })),
          ),
        };
  }

  const m = clinicMessages(lang);
  for (const [name, c] of CASES) {
    // A story only says what the test does. The ending adds the symptom, and doesn't give away the repair.
    const ending = asSentence(STUDIES.get(name)!.ending[lang]);
    const prompt = [c.story[lang], ending, m.recall].join(m.between);
    cards[`clinic/${name}`] = {
      title: `${m.clinic}: ${c.title[lang]}`,
      href: href(lang, `clinic/${name}/`),
      question: buildQuestion(
        name,
        `${prompt}\n\`${reindent(c.broken)}\``,
        c.fixes.map((f) => ({
          text: localize(`\`${reindent(f.code)}\``),
          correct: f.correct ?? false,
          why: f.why,
        })),
      ),
    };
  }

  return cards;
}
