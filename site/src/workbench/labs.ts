// Lists the titles, parts and Go packages of the labs, and detects which labs a learner's folder implements.

import type { Files, Text } from '../grader/api.ts';

export const LAB_TITLES: Record<string, Text> = {
  raft: { en: 'Raft', zh: 'Raft' },
  kv: { en: 'Key/value service', zh: '键值服务' },
  lock: { en: 'Lock', zh: '锁' },
  kvraft: { en: 'Key/value service of the MIT course', zh: 'MIT 课程的键值服务' },
  kvsrv: { en: 'Key/value server without Raft', zh: '不用 Raft 的键值服务器' },
  shardkv: { en: 'Sharded key/value service', zh: '分片键值服务' },
  kvlock: { en: 'Lock on a key/value server', zh: '键值服务器上的锁' },
};

/**
 * The parts of each lab, in the order of its handout. Only labs with pages on the website are listed. Part names are
 * unique across labs.
 */
export const LAB_PARTS: Record<string, readonly string[]> = {
  raft: ['election', 'agreement', 'persistence', 'partition', 'compaction'],
  kv: ['service', 'faults', 'snapshots'],
  lock: ['lock', 'leases'],
};

/** The heading of each part's page, by part name. */
export const PART_TITLES: Record<string, Text> = {
  election: { en: 'Elect a leader', zh: '选出领导者' },
  agreement: { en: 'Replicate the log', zh: '复制日志' },
  persistence: { en: 'Survive crashes', zh: '崩溃后恢复' },
  partition: { en: 'Survive a split network', zh: '应对网络分区' },
  compaction: { en: 'Keep the log short', zh: '让日志保持简短' },
  service: { en: 'Store keys and values', zh: '存储键和值' },
  faults: { en: 'Apply each request once', zh: '每个请求只执行一次' },
  snapshots: { en: 'Snapshot the store', zh: '为存储生成快照' },
  lock: { en: 'Let one client in at a time', zh: '一次只让一个客户端持有' },
  leases: { en: 'Replace a silent holder', zh: '接替失联的持有者' },
};

/** The file that the editor opens first, by lab name. */
export const MAIN_FILES: Record<string, string> = {
  raft: 'raft/raft.go',
  kv: 'kv/server.go',
  lock: 'lock/lock.go',
};

/** The Go packages that students write, by lab name. The lab's main package comes first in each list. */
export type Packages = Record<string, string[]>;

/**
 * Extracts the package lists from the labs' definition files. `readLabFile` returns the text of a lab's lab.star. This
 * runs when the site is built, because a page needs the lists before the grader is downloaded.
 */
export function readPackages(readLabFile: (lab: string) => string): Packages {
  const packagesOf = (lab: string) =>
    JSON.parse(/^ +packages = (\[.*\]),$/m.exec(readLabFile(lab))![1]!) as string[];
  return Object.fromEntries(Object.keys(LAB_TITLES).map((lab) => [lab, packagesOf(lab)]));
}

/**
 * Returns the labs that a folder can be graded as. A lab qualifies if the folder contains the lab's main package, and
 * also the main package of each lab that it builds on. The Raft lab always qualifies. The grader checks the packages'
 * contents later.
 */
export function availableLabs(files: Files, packages: Packages): string[] {
  // Find the folder name of each Go file other than a test. A trailing "1", as in MIT's kvraft1, is ignored.
  const folders = Object.keys(files).map((n) => /([^/]+?)1?\/[^/]+(?<!_test)\.go$/.exec(n)?.[1]);
  const missing = Object.values(packages)
    .map(([mainPackage]) => mainPackage)
    .filter((mainPackage) => mainPackage !== 'raft' && !folders.includes(mainPackage));
  return Object.keys(packages).filter((lab) => !packages[lab]!.some((p) => missing.includes(p)));
}
