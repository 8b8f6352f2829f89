// The labs: their names and parts, and which of them a folder can be graded as:
// that on Raft always, those on top of it when their packages are there.

import type { Files, Text } from './api.ts';

export const LABS: Record<string, Text> = {
  raft: { en: 'Raft', zh: 'Raft' },
  kv: { en: 'Key/value service', zh: '键值服务' },
  lock: { en: 'Lock', zh: '锁' },
  kvraft: { en: 'Key/value service of the MIT course', zh: 'MIT 课程的键值服务' },
  kvsrv: { en: 'Key/value server without Raft', zh: '不用 Raft 的键值服务器' },
  shardkv: { en: 'Sharded key/value service', zh: '分片键值服务' },
  kvlock: { en: 'Lock on a key/value server', zh: '键值服务器上的锁' },
};

/** The parts of the labs that have pages here, in the order of the lab and of its handout. No two labs have a part of one name. */
export const PARTS: Record<string, readonly string[]> = {
  raft: ['election', 'agreement', 'persistence', 'partition', 'compaction'],
  kv: ['service', 'faults', 'snapshots'],
  lock: ['lock', 'leases'],
};

/** What a learner achieves in each part. */
export const GOALS: Record<string, Text> = {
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
export const MAIN: Record<string, string> = {
  raft: 'raft/raft.go',
  kv: 'kv/server.go',
  lock: 'lock/lock.go',
};

/** The labs whose service runs on a Raft: the learner's or the grader's. */
export const ON_RAFT: ReadonlySet<string> = new Set(['kv', 'lock', 'kvraft', 'shardkv']);

/** The labs of a folder, by name, in the order in which they are done. */
export function labsOf(files: Files): string[] {
  const has = (folder: string): boolean =>
    Object.keys(files).some(
      (n) => new RegExp(`(^|/)${folder}/[^/]+\\.go$`).test(n) && !n.endsWith('_test.go'),
    );
  const labs = ['raft'];
  if (has('kv')) labs.push('kv');
  if (has('kv') && has('lock')) labs.push('lock');
  if (has('kvraft1?')) labs.push('kvraft');
  if (has('kvsrv1?')) labs.push('kvsrv');
  if (has('kvsrv1?/lock')) labs.push('kvlock');
  if (has('shardkv1?')) labs.push('shardkv');
  return labs;
}
