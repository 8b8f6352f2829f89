// The course in chapters. Each starts at the lesson or step of that name.
import type { Lang } from '../player/messages.ts';

export const CHAPTERS: { from: string; title: Record<Lang, string> }[] = [
  { from: '00-crash-the-leader', title: { en: 'Why one server is not enough', zh: '为什么一台服务器不够' } },
  { from: '04-replicated-log', title: { en: 'One list of commands', zh: '同一份命令清单' } },
  { from: '06-terms-and-elections', title: { en: 'Choosing a leader', zh: '选出领导者' } },
  { from: 'start', title: { en: 'Replicating the log', zh: '复制日志' } },
  { from: 'save', title: { en: 'Crashes and partitions', zh: '崩溃与分区' } },
  { from: '11-reads', title: { en: 'Reads and snapshots', zh: '读取与快照' } },
  { from: '13-exactly-once', title: { en: 'A service on top', zh: '建在它之上的服务' } },
];
