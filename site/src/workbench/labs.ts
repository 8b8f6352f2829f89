// The labs: their names and parts, and which of them a folder can be graded as:
// that on Raft always, those on top of it when their packages are there.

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

/** The parts of the labs that have pages here, in the order of the lab and of its handout. No two labs have a part of one name. */
export const LAB_PARTS: Record<string, readonly string[]> = {
  raft: ['election', 'agreement', 'persistence', 'partition', 'compaction'],
  kv: ['service', 'faults', 'snapshots'],
  lock: ['lock', 'leases'],
};

/** What a learner achieves in each part. */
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

/** The file that a lab begins with. */
export const MAIN_FILES: Record<string, string> = {
  raft: 'raft/raft.go',
  kv: 'kv/server.go',
  lock: 'lock/lock.go',
};

/** The packages that students write, by lab. The first one is the lab's own. */
export type Packages = Record<string, string[]>;

/** Reads them from each lab.star while the site is built, because a page needs them before it has the grader. */
export function readPackages(readLabFile: (lab: string) => string): Packages {
  const packagesOf = (lab: string) =>
    JSON.parse(/^ +packages = (\[.*\]),$/m.exec(readLabFile(lab))![1]!) as string[];
  return Object.fromEntries(Object.keys(LAB_TITLES).map((lab) => [lab, packagesOf(lab)]));
}

/** The labs to offer for a folder: it has their own package, and those of the labs below them. The grader checks the rest. */
export function availableLabs(files: Files, packages: Packages): string[] {
  const folders = Object.keys(files).map((n) => /([^/]+?)1?\/[^/]+(?<!_test)\.go$/.exec(n)?.[1]);
  const missing = Object.values(packages)
    .map(([mainPackage]) => mainPackage)
    .filter((mainPackage) => mainPackage !== 'raft' && !folders.includes(mainPackage));
  return Object.keys(packages).filter((lab) => !packages[lab]!.some((p) => missing.includes(p)));
}
