// Groups the curriculum's lessons, exercises and exams into the chapters that Chapters.svelte shows.

import type { Lang } from '../base/lang.ts';
import { type CourseItem, finishedItems } from '../lesson/curriculum.ts';
import type { CompletedIds } from '../progress/progress.ts';
import { curriculumMessages } from './messages.ts';

/** The chapters, in order. Each starts at the lesson or exercise named in its field `from`. */
const CHAPTERS: { from: string; title: Record<Lang, string>; about: Record<Lang, string> }[] = [
  {
    from: '00-crash-the-leader',
    title: { en: 'Why one server is not enough', zh: '为什么一台服务器不够' },
    about: {
      en: 'Cause a split brain, and see how a majority prevents it.',
      zh: '亲手制造脑裂，再看多数派怎样避免它。',
    },
  },
  {
    from: '04-replicated-log',
    title: { en: 'One list of commands', zh: '同一份命令清单' },
    about: {
      en: 'Follow a command from the client to every server.',
      zh: '跟着一条命令，从客户端走到每台服务器。',
    },
  },
  {
    from: '06-terms-and-elections',
    title: { en: 'Choosing a leader', zh: '选出领导者' },
    about: { en: 'Your first lines of Go win an election.', zh: '用你的头几行 Go 代码赢得一次选举。' },
  },
  {
    from: 'start',
    title: { en: 'Replicating the log', zh: '复制日志' },
    about: {
      en: 'Repair logs that disagree, and decide when an entry is safe.',
      zh: '修复不一致的日志，判断条目何时才算安全。',
    },
  },
  {
    from: 'save',
    title: { en: 'Crashes and partitions', zh: '崩溃与分区' },
    about: {
      en: 'Cut the power. Your servers must remember their promises.',
      zh: '即使断电，你的服务器也要记得自己的承诺。',
    },
  },
  {
    from: '11-reads',
    title: { en: 'Reads and snapshots', zh: '读取与快照' },
    about: {
      en: 'Never give a stale answer, and keep the log short.',
      zh: '不返回过期的数据，也不让日志无限增长。',
    },
  },
  {
    from: '13-exactly-once',
    title: { en: 'A service on top', zh: '建在它之上的服务' },
    about: {
      en: 'Handle retries, and replace servers while the cluster runs.',
      zh: '处理重试，在不停机的情况下更换服务器。',
    },
  },
];

/** All of a chapter's items of one kind: lessons, exercises or exams. */
interface Row {
  /** The text of the link to exercises or an exam, such as "Steps 1–9". */
  label: string;
  items: CourseItem[];
  /** The number of finished items. */
  done: number;
  /** The URL of the first unfinished item, or of the first item if all are finished. */
  href: string;
}

interface Chapter {
  title: string;
  about: string;
  rows: Row[];
}

/** Reports whether a lesson is the last one of its chapter. */
export const isLastLesson = (curriculum: CourseItem[], name: string): boolean =>
  groupIntoChapters(curriculum, new Set(), 'en').some(({ rows }) =>
    rows.some((row) => row.items.at(-1)!.name === name),
  );

/** Divides the curriculum into chapters, and counts the finished items in each. */
export function groupIntoChapters(curriculum: CourseItem[], done: CompletedIds, lang: Lang): Chapter[] {
  const m = curriculumMessages(lang);
  const finished = finishedItems(curriculum, done);

  const buildRow = (items: CourseItem[]): Row[] => {
    const [first] = items;
    if (!first) return [];

    const unfinished = items.filter((s) => !finished.has(s));
    const label =
      first.kind === 'step' ? m.steps(first.exerciseNumber!, items.at(-1)!.exerciseNumber!) : first.label;
    return [{ label, items, done: items.length - unfinished.length, href: (unfinished[0] ?? first).href }];
  };

  const starts = CHAPTERS.map((c) => curriculum.findIndex((s) => s.name === c.from));
  return CHAPTERS.map((c, i) => {
    const items = curriculum.slice(starts[i], starts[i + 1]);
    const rows = ['lesson', 'step', 'exam'].flatMap((kind) => buildRow(items.filter((s) => s.kind === kind)));
    return { title: c.title[lang], about: c.about[lang], rows };
  });
}
