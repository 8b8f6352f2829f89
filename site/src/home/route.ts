// The one way through the site, in which lessons, steps and exams alternate.
import { getCollection } from 'astro:content';
import { GOALS } from '../code/labs.ts';
import { href } from '../i18n.ts';
import { idsOf } from '../lesson/format.ts';
import type { Lang } from '../player/messages.ts';
import { loadPath } from '../steps/load.ts';
import { stepMessages } from '../steps/messages.ts';
import type { Stop } from './next.ts';

/** Lessons and steps keep their order, and each step comes as soon as its lesson is over. */
export async function loadRoute(lang: Lang): Promise<Stop[]> {
  const t = stepMessages(lang);
  const { steps } = await loadPath(lang);
  const lessons = (await getCollection('lessons', (l) => l.data.lang === lang)).map((l) => l.data);
  const route: Stop[] = [];
  for (const l of lessons.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    route.push({
      kind: 'lesson',
      name: l.name,
      label: t.lesson(l.name),
      title: l.title,
      href: href(lang, `lessons/${l.name}/`),
      note: t.minutes(l.minutes),
      ids: idsOf(l.lesson).map((id) => `${l.name}/${id}`),
    });
    while (steps[0] && steps[0].lesson <= l.name) {
      const { name, number, title, exam } = steps.shift()!;
      const at = (hash: string) => ({ name: hash, href: href(lang, `steps/#${hash}`), note: t.inGo });
      route.push({
        kind: 'step',
        ...at(name),
        label: t.steps(number, number),
        title,
        ids: [`steps/${name}`],
        step: number,
      });
      if (exam.length > 0)
        route.push({
          kind: 'exam',
          ...at(`exam-${exam[0]}`),
          label: t.exam,
          title: GOALS[exam[0]!]![lang],
          ids: exam.map((part) => `code/${part}`),
          step: number,
        });
    }
  }
  return route;
}

/** Joins steps that follow each other into one stop. */
export function joinSteps(route: Stop[], lang: Lang): Stop[] {
  const stops: Stop[] = [];
  for (const stop of route) {
    const last = stops.at(-1);
    if (stop.kind === 'step' && last?.kind === 'step') {
      last.ids = [...last.ids, ...stop.ids];
      last.label = stepMessages(lang).steps(last.step!, stop.step!);
    } else stops.push({ ...stop });
  }
  return stops;
}
