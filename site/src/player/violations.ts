// This file contains the headline that the player shows when a property is violated. Every property in
// internal/check/property.go needs a headline, and so does the playground's property "Fresh Reads".
//
// A property's name is a poor headline, because it often states what should hold. For example, "Leader Elected" reads
// like good news. The headlines of the Raft paper's five properties end with the name, because the lessons teach it.
//
// The labs' tests and the exercises' checks report several related mistakes under one property. A headline must be
// true for all of these mistakes, so it is general. The failure's message gives the details.
import type { Lang } from '../base/lang.ts';

export const VIOLATION_HEADLINES: Record<string, Record<Lang, string>> = {
  'Election Safety': {
    en: 'Two servers could lead one term (Election Safety)',
    zh: '两台服务器可能领导同一任期（选举安全性）',
  },
  'State Machine Safety': {
    en: 'Servers disagree on a command (State Machine Safety)',
    zh: '服务器对命令有分歧（状态机安全性）',
  },
  'Leader Completeness': {
    en: 'A committed entry could be lost (Leader Completeness)',
    zh: '已提交的条目可能丢失（领导者完整性）',
  },
  'Log Matching': {
    en: 'Logs could diverge unnoticed (Log Matching)',
    zh: '日志的分歧可能无法被发现（日志匹配）',
  },
  'Leader Append-Only': {
    en: 'A leader changed its own entries (Leader Append-Only)',
    zh: '领导者改动了自己的条目（领导者只追加）',
  },
  'Vote Once': { en: 'Two votes in one term', zh: '同一任期投了两次票' },
  'Apply Order': { en: 'Entries weren’t applied once each, in order', zh: '条目没有按顺序各应用一次' },
  'Apply Integrity': { en: 'Something invalid was applied', zh: '应用了无效的内容' },
  'Term Monotonicity': { en: 'A term went backwards', zh: '任期倒退了' },
  'Durable Term': { en: 'State wasn’t saved or restored correctly', zh: '状态没有正确保存或恢复' },
  'Snapshot Integrity': { en: 'A snapshot was mishandled', zh: '快照处理有误' },
  'Start Contract': { en: 'Start broke its contract', zh: 'Start 违反了约定' },
  'Commit Without Majority': { en: 'The commit rule is violated', zh: '违反了提交规则' },
  Linearizability: { en: 'A client got a wrong result', zh: '客户端得到了错误的结果' },
  'Exactly Once': { en: 'An operation didn’t take effect exactly once', zh: '操作没有恰好生效一次' },
  'Lost Update': { en: 'A value doesn’t match what was written', zh: '值与写入的内容不符' },
  'Stale Read': { en: 'A read returned stale data', zh: '读到了过期的数据' },
  'Fresh Reads': { en: 'A read returned the wrong value', zh: '读到了错误的值' },
  'Mutual Exclusion': { en: 'Mutual exclusion is violated', zh: '互斥被破坏' },
  'Fencing Token': { en: 'A fencing token is wrong', zh: '防护令牌有误' },
  'Shard Assignment': { en: 'The shards are assigned wrongly', zh: '分片分配有误' },
  'Leader Elected': { en: 'Leader election went wrong', zh: '领导者选举出了问题' },
  Agreement: { en: 'Log replication went wrong', zh: '日志复制出了问题' },
  'Leader Stability': { en: 'The leadership wasn’t stable', zh: '领导者不稳定' },
  Recovery: { en: 'A server can’t recover as required', zh: '有服务器无法按要求恢复' },
  'Start Returns': { en: 'Start didn’t return in time', zh: 'Start 没有按时返回' },
  'Client Progress': { en: 'A client wasn’t served as required', zh: '客户端没有按要求得到服务' },
  'Kill Stops': { en: 'Kill didn’t stop the server', zh: 'Kill 没有让服务器停下' },
  'RPC Budget': { en: 'Too many RPCs', zh: 'RPC 太多' },
  'Byte Budget': { en: 'Too many bytes were sent', zh: '发送的字节太多' },
  'Log Size': { en: 'The saved state breaks a size rule', zh: '保存的状态不符合大小要求' },
  Work: { en: 'Too much computation', zh: '计算量太大' },
  'No Empty Entry': { en: 'An entry has no command', zh: '有条目不含命令' },
  'No Shared Variable': { en: 'Nodes can’t share a package variable', zh: '节点之间不能共享包级变量' },
  'No Panic': { en: 'The program couldn’t continue', zh: '程序无法继续运行' },
  'No Deadlock': { en: 'Deadlock', zh: '发生死锁' },
  'No Busy Loop': { en: 'Busy loop', zh: '陷入忙循环' },
  Memory: { en: 'The program uses too much memory', zh: '程序占用的内存太多' },
  'No Exit': { en: 'The program exited', zh: '程序自行退出了' },
  Output: { en: 'Too much output', zh: '输出太多' },
};
