// The course in chapters. Each starts at the lesson or step of that name.

import type { Lang } from '../base/lang.ts';
import type { Progress } from '../lesson/progress.ts';
import { finished, type Stop } from '../lesson/stops.ts';
import { routeMessages } from './messages.ts';

const CHAPTERS: { from: string; title: Record<Lang, string> }[] = [
  { from: '00-crash-the-leader', title: { en: 'Why one server is not enough', zh: '为什么一台服务器不够' } },
  { from: '04-replicated-log', title: { en: 'One list of commands', zh: '同一份命令清单' } },
  { from: '06-terms-and-elections', title: { en: 'Choosing a leader', zh: '选出领导者' } },
  { from: 'start', title: { en: 'Replicating the log', zh: '复制日志' } },
  { from: 'save', title: { en: 'Crashes and partitions', zh: '崩溃与分区' } },
  { from: '11-reads', title: { en: 'Reads and snapshots', zh: '读取与快照' } },
  { from: '13-exactly-once', title: { en: 'A service on top', zh: '建在它之上的服务' } },
];

/** A chapter's lessons, its steps, or its exam. */
interface Row {
  /** Such as "Steps 1–9". */
  label: string;
  stops: Stop[];
  /** How many of them are finished. */
  done: number;
  /** The first one that is open, or else the first one. */
  href: string;
}

/** Divides the route into chapters, and counts what is finished in each. */
export function chaptersOf(route: Stop[], done: Progress, lang: Lang): { title: string; rows: Row[] }[] {
  const m = routeMessages(lang);
  const over = finished(route, done);
  const number = (s: Stop): number => s.step ?? Number.parseInt(s.name, 10);
  const row = (stops: Stop[]): Row[] => {
    const [first] = stops;
    if (!first) return [];
    const range = first.kind === 'lesson' ? m.lessons : m.steps;
    const single = stops.length === 1 || first.kind === 'exam';
    const open = stops.filter((s) => !over.has(s));
    const label = single ? first.label : range(number(first), number(stops.at(-1)!));
    return [{ label, stops, done: stops.length - open.length, href: (open[0] ?? first).href }];
  };
  const starts = CHAPTERS.map((c) => route.findIndex((s) => s.name === c.from));
  return CHAPTERS.map((c, i) => {
    const stops = route.slice(starts[i], starts[i + 1]);
    const rows = ['lesson', 'step', 'exam'].flatMap((kind) => row(stops.filter((s) => s.kind === kind)));
    return { title: c.title[lang], rows };
  });
}
