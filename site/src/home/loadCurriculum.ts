// The one way through the site, in which lessons, steps and exams alternate.
import { getCollection } from 'astro:content';
import { href } from '../base/i18n.ts';
import type { Lang } from '../base/lang.ts';
import { clinicMessages } from '../clinic/messages.ts';
import { CASES } from '../clinic/loadCases.ts';
import { idsOf } from '../lesson/scenarios.ts';
import type { Stop } from '../lesson/curriculum.ts';
import { loadPath } from '../steps/load.ts';
import { GOALS, PARTS } from '../workbench/labs.ts';
import { routeMessages } from './messages.ts';

/** Lessons and steps keep their order, and each step comes as soon as its lesson is over. */
export async function loadRoute(lang: Lang): Promise<Stop[]> {
  const t = routeMessages(lang);
  const steps = [...(await loadPath(lang)).steps];
  const lessons = (await getCollection('lessons', (l) => l.data.lang === lang)).map((l) => l.data);
  const route: Stop[] = [];
  for (const l of lessons.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    route.push({
      kind: 'lesson',
      name: l.name,
      label: t.lesson(Number.parseInt(l.name, 10)),
      title: l.title,
      href: href(lang, `lessons/${l.name}/`),
      ids: idsOf(l.lesson).map((id) => `${l.name}/${id}`),
    });
    while (steps[0] && steps[0].lesson <= l.name) {
      const { name, number, title, exam } = steps.shift()!;
      const at = (hash: string) => ({ name: hash, href: href(lang, `steps/#${hash}`), step: number });
      route.push({ kind: 'step', ...at(name), label: t.step(number), title, ids: [`steps/${name}`] });
      if (exam.length > 0)
        route.push({
          kind: 'exam',
          ...at(`exam-${exam[0]}`),
          label: t.exam,
          title: GOALS[exam[0]!]![lang],
          ids: exam.map((part) => `code/${part}`),
        });
    }
  }
  return route;
}

/** Returns the places to work that are off the route: the clinic's cases and the labs' parts. */
export function otherStops(lang: Lang): Stop[] {
  const stop = (kind: Stop['kind'], folder: string, name: string, label: string, title: string): Stop => ({
    kind,
    name,
    label,
    title,
    href: href(lang, `${folder}/${name}/`),
    ids: [`${folder}/${name}`],
  });
  return [
    ...CASES.map(([name, c]) => stop('case', 'clinic', name, clinicMessages(lang).clinic, c.title[lang])),
    ...Object.values(PARTS)
      .flat()
      .map((name) => stop('part', 'code', name, routeMessages(lang).lab, GOALS[name]![lang])),
  ];
}
