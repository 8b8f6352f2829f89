// The playground's starting points: the preset scenarios, an empty cluster and the default cluster. Clusters are
// described by scripts, whose format is defined in wasm/internal/session/script.go.
import type { Lang } from '../base/lang.ts';

/** The part of a lesson that a preset scenario replays: the solution of a task, or a named script. */
export type LessonPart = { lesson: string; task: string } | { lesson: string; script: string };

/** The preset scenarios. */
export const SCENARIOS: (LessonPart & { title: Record<Lang, string> })[] = [
  { lesson: '08-split-votes', task: 'for-ever', title: { en: 'Split vote', zh: '选票瓜分' } },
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
    script: 'growing',
    title: { en: 'Add two servers', zh: '增加两台服务器' },
  },
  {
    lesson: '14-membership',
    task: 'removed-in-peace',
    title: { en: 'Remove a server', zh: '移除一台服务器' },
  },
];

/**
 * An entry of SCENARIOS, completed with the script and the actions from the lesson. The page playground.astro
 * looks them up at build time.
 */
export interface PresetScenario {
  title: string;
  /** A script that contains the cluster's configuration, but no actions. */
  script: string;
  /** The actions, such as "crash leader", with their times in virtual milliseconds. */
  actions: { at: number; line: string }[];
}

/**
 * Returns the script of a cluster without any actions. PreVote and CheckQuorum are off, because they are not in the
 * Raft paper. With CheckQuorum, a leader that is cut off would step down instead of accepting writes.
 */
export const emptyClusterScript = (servers: number, clients: number, seed: number): string =>
  `raftlab-cluster 1\nkind raft\nfromZero\nservers ${servers}\nclients ${clients}\nseed ${seed}\nset preVote false\nset checkQuorum false\n`;

/** The script of the default cluster. At its end, S0 is the leader and every server has committed three entries. */
export const INITIAL_SCRIPT = `${emptyClusterScript(5, 1, 1)}at 100000000 timeOut S0
at 200000000 propose S0 1 a
at 270000000 propose S0 1 b
at 340000000 propose S0 1 c
until 500000000
`;
