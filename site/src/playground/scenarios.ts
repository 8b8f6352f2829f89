// Runs to start from in the playground. Each is a task's solution in a lesson.
import type { Lang } from '../base/lang.ts';

export const SCENARIOS: { lesson: string; task: string; title: Record<Lang, string> }[] = [
  { lesson: '08-split-votes', task: 'for-ever', title: { en: 'Split vote', zh: '选票分散' } },
  {
    lesson: '09-old-leader',
    task: 'king-without-land',
    title: { en: 'Old leader in the minority', zh: '少数派中的旧领导者' },
  },
  { lesson: '09-old-leader', task: 'deaf-leader', title: { en: 'One-way link', zh: '单向链路' } },
  { lesson: '10-divergence', task: 'figure-eight', title: { en: 'Figure 8 of the paper', zh: '论文的图 8' } },
  {
    lesson: '12-snapshots',
    task: 'too-far-behind',
    title: { en: 'Slow follower needs a snapshot', zh: '落后的跟随者需要快照' },
  },
  {
    lesson: '14-membership',
    task: 'two-new-servers',
    title: { en: 'Add two servers', zh: '增加两台服务器' },
  },
  {
    lesson: '14-membership',
    task: 'removed-in-peace',
    title: { en: 'Remove a server', zh: '移除一台服务器' },
  },
];

/** A scenario as the page hands it to the playground. */
export interface Prepared {
  title: string;
  /** The cluster, as the head of a script. */
  script: string;
  actions: { at: number; line: string }[];
}
