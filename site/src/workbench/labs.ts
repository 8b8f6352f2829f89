// Lists the titles, parts and Go packages of the labs, and detects which labs a learner's folder implements.

import { MAIN_LABS, MIT_LABS } from '../base/labPath.ts';
import type { Files, Text } from '../grader/api.ts';
import { folderName, isKvlockFile } from '../storage/labBorders.ts';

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
 * The pages of each lab, one for each part, in the handout's order. A page's name appears in its URL and in the
 * learner's progress, so it is permanent and unique across labs. It is the name of the part, or "LAB-PART" in a lab
 * whose part names another lab uses too.
 */
export const LAB_PARTS: Record<string, readonly string[]> = {
  raft: ['election', 'agreement', 'persistence', 'partition', 'compaction'],
  kv: ['service', 'faults', 'snapshots'],
  lock: ['lock', 'leases'],
  kvsrv: ['kvsrv-basic', 'kvsrv-faults'],
  kvlock: ['mutex', 'loss'],
  shardkv: ['shards', 'recovery', 'fencing', 'challenges'],
};

/** Returns the labs that are done one after the other, and that include the given one. */
export const routeOf = (lab: string): string[] => (MIT_LABS.includes(lab) ? MIT_LABS : MAIN_LABS);

/** Returns the page to continue with after a passed part, or undefined after the last one. */
export function nextPage(page: string): string | undefined {
  const lab = Object.keys(LAB_PARTS).find((name) => LAB_PARTS[name]!.includes(page))!;
  const pages = routeOf(lab).flatMap((name) => LAB_PARTS[name]!);
  return pages[pages.indexOf(page) + 1];
}

/** Returns the grader's name for the part on a page: "faults" for both "faults" and "kvsrv-faults". */
export const partOfPage = (page: string): string => page.replace(/^\w+-/, '');

/** Returns the lab whose handout and skeleton cover a lab. The lab kvlock includes its server, kvsrv. */
export const handoutOf = (lab: string): string => (lab === 'kvsrv' ? 'kvlock' : lab);

/** The heading of each part's page, by page name. */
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
  'kvsrv-basic': { en: 'Give each key a version', zh: '给每个键一个版本' },
  'kvsrv-faults': { en: 'Retry lost requests', zh: '重试丢失的请求' },
  mutex: { en: 'Keep a lock in a key', zh: '用一个键实现锁' },
  loss: { en: 'Find out who holds the lock', zh: '弄清锁在谁手里' },
  shards: { en: 'Move shards between groups', zh: '在组之间移动分片' },
  recovery: { en: 'Finish an interrupted move', zh: '完成被中断的移动' },
  fencing: { en: 'Keep an old controller out', zh: '挡住旧的控制器' },
  challenges: { en: 'Serve during a move', zh: '移动期间继续服务' },
};

/** The file that the editor opens first, by lab name. */
export const MAIN_FILES: Record<string, string> = {
  raft: 'raft/raft.go',
  kv: 'kv/server.go',
  lock: 'lock/lock.go',
  kvsrv: 'kvsrv/server.go',
  kvlock: 'kvsrv/lock/lock.go',
  shardkv: 'shardctrler/shardctrler.go',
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
  // Each lab's main package is in a folder with the lab's name, except for kvlock's.
  const present = Object.keys(files)
    .filter((path) => /(?<!_test)\.go$/.test(path))
    .map((path) => (isKvlockFile(files, path) ? 'kvlock' : folderName(path)));
  const isPresent = (lab: string): boolean => lab === 'raft' || present.includes(lab);

  return Object.keys(packages).filter((lab) => {
    const labsBelow = packages[lab]!.slice(1).filter((name) => name in packages);
    return isPresent(lab) && labsBelow.every(isPresent);
  });
}
