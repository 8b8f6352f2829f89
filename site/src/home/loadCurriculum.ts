// Builds the curriculum, which is the recommended order of the article, the lessons, the exercises and the exams. It
// runs when the site is built.
import { getCollection, getEntry } from 'astro:content';
import { href } from '../base/i18n.ts';
import type { Lang } from '../base/lang.ts';
import { CASES } from '../clinic/loadCases.ts';
import { clinicMessages } from '../clinic/messages.ts';
import { ARTICLE_ID, type CourseItem } from '../lesson/curriculum.ts';
import { requiredIds } from '../lesson/scenarios.ts';
import { loadExercises } from '../steps/load.ts';
import { LAB_PARTS, PART_TITLES } from '../workbench/labs.ts';
import { curriculumMessages } from './messages.ts';

/**
 * Returns the curriculum. After the article, it interleaves the lessons and the exercises without reordering either
 * list. Each exercise comes as early as possible after the lesson that explains its topic. If an exercise lists lab
 * parts in its field `exam`, an exam on those parts directly follows the exercise.
 */
export async function loadCurriculum(lang: Lang): Promise<CourseItem[]> {
  const t = curriculumMessages(lang);
  const exercises = [...(await loadExercises(lang)).steps];
  const lessons = (await getCollection('lessons', (l) => l.data.lang === lang)).map((l) => l.data);

  const { title } = (await getEntry('article', `short/${lang}`))!.data;
  const curriculum: CourseItem[] = [
    {
      kind: 'article',
      name: 'short',
      label: t.article,
      title,
      href: href(lang, 'lessons/short/'),
      ids: [ARTICLE_ID],
    },
  ];
  for (const l of lessons.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    curriculum.push({
      kind: 'lesson',
      name: l.name,
      label: t.lesson(Number.parseInt(l.name, 10)),
      title: l.title,
      href: href(lang, `lessons/${l.name}/`),
      ids: requiredIds(l.lesson).map((id) => `${l.name}/${id}`),
    });

    // Lesson names start with a two-digit number, so comparing the names compares the order of the lessons.
    while (exercises[0] && exercises[0].lesson <= l.name) {
      const { name, number, title, exam } = exercises.shift()!;
      const commonFields = (hash: string) => ({
        name: hash,
        href: href(lang, `steps/#${hash}`),
        exerciseNumber: number,
      });
      curriculum.push({
        kind: 'step',
        ...commonFields(name),
        label: t.step(number),
        title,
        ids: [`steps/${name}`],
      });
      if (exam.length > 0)
        curriculum.push({
          kind: 'exam',
          ...commonFields(`exam-${exam[0]}`),
          label: t.exam,
          title: PART_TITLES[exam[0]!]![lang],
          ids: [`exams/${exam[0]}`],
        });
    }
  }
  return curriculum;
}

/** Returns the items outside the curriculum: the bug clinic's cases and the labs' parts. */
export function listExtraItems(lang: Lang): CourseItem[] {
  const createItem = (
    kind: CourseItem['kind'],
    folder: string,
    name: string,
    label: string,
    title: string,
  ): CourseItem => ({
    kind,
    name,
    label,
    title,
    href: href(lang, `${folder}/${name}/`),
    ids: [`${folder}/${name}`],
  });

  return [
    ...CASES.map(([name, c]) =>
      createItem('case', 'clinic', name, clinicMessages(lang).clinic, c.title[lang]),
    ),
    ...Object.values(LAB_PARTS)
      .flat()
      .map((name) =>
        createItem('part', 'code', name, curriculumMessages(lang).lab, PART_TITLES[name]![lang]),
      ),
  ];
}
