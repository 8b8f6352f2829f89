// The texts of the pages that list the lessons, the labs and the clinic's cases.
import type { Lang } from '../base/lang.ts';

const en = {
  lessonsIntro:
    'Each lesson explains one idea next to a live cluster. You predict what will happen, and then you try it.',
  chapters: (lessons: number, chapters: number) => `${lessons} lessons in ${chapters} chapters`,
  labs: 'Labs',
  labsIntro:
    'In the labs, you design the whole server yourself, in Go. The real compiler and the real grader run in your browser.',
  newcomer: 'New to Raft or to Go?',
  steps: 'Write Raft in small steps',
  part: (n: number) => `Part ${n}`,
  aboutLab: {
    raft: 'Start from a skeleton that compiles, and build the algorithm of the paper.',
    kv: 'It runs on your own Raft. If you don’t have one yet, choose the grader’s Raft above the editor.',
    lock: 'It runs on your key/value service.',
  } as Record<string, string>,
  aboutPart: {
    election: 'Ask for votes, send heartbeats, and replace a leader that goes silent.',
    agreement: 'Copy commands to the followers, repair their logs, and commit.',
    persistence: 'Save the term, the vote and the log, and read them after a restart.',
    partition: 'Test your server against cut-off leaders and one-way links.',
    compaction: 'Replace old entries with a snapshot, and send it to slow followers.',
    service: 'Take an operation from the client through Raft and back.',
    faults: 'Let clients retry while messages get lost and leaders change.',
    snapshots: 'Save the store when the log grows, and restore it after a restart.',
    lock: 'Acquire and release a lock while other clients compete for it.',
    leases: 'Let a lease expire, and keep its old holder out with a fencing token.',
  } as Record<string, string>,
  files: 'Your files',
  local:
    'Nothing is installed, and nothing is sent anywhere. After the first download, everything works offline.',
  keep: 'Your files are stored only in this browser, and browsers may delete a website’s data: Safari does after seven days without a visit. So choose “Save a backup” from time to time. To get the same verdict from the grade command, choose “Save as zip”, and unpack the zip.',
  case: (n: number) => `Case ${n}`,
  levels: { easy: 'Start here', medium: 'Look closer', hard: 'The hardest cases' },
  terminal: 'In the terminal',
  install: 'Install grade',
};

const zh: typeof en = {
  lessonsIntro: '每节课讲一个概念，旁边就是运行中的集群。先预测会发生什么，再动手验证。',
  chapters: (lessons, chapters) => `${chapters} 章，${lessons} 节课`,
  labs: '实验',
  labsIntro: '在实验里，整个服务器由你用 Go 自己设计。真正的编译器和评分器就在你的浏览器里运行。',
  newcomer: '刚接触 Raft 或 Go？',
  steps: '一步一步写 Raft',
  part: (n) => `第 ${n} 部分`,
  aboutLab: {
    raft: '从一份能编译的骨架开始，实现论文里的算法。',
    kv: '它运行在你自己的 Raft 上。如果你还没有，可以在编辑器上方选择评分器的 Raft。',
    lock: '它运行在你的键值服务上。',
  },
  aboutPart: {
    election: '请求投票，发送心跳，换掉失联的领导者。',
    agreement: '把命令复制给跟随者，修复它们的日志，然后提交。',
    persistence: '保存任期、投票和日志，重启后再读回来。',
    partition: '用被隔离的领导者和单向链路考验你的服务器。',
    compaction: '用快照代替旧条目，并把它发给落后的跟随者。',
    service: '让一个操作从客户端出发，经过 Raft，再返回结果。',
    faults: '消息丢失、领导者更换时，让客户端安全地重试。',
    snapshots: '日志变长时保存存储的状态，重启后再恢复。',
    lock: '在多个客户端的竞争中获取和释放锁。',
    leases: '让租约到期，并用防护令牌挡住旧的持有者。',
  },
  files: '你的文件',
  local: '不用安装，什么都不会发送出去。第一次下载之后，离线也能使用。',
  keep: '你的文件只保存在这个浏览器中。浏览器可能会删除网页存储的数据：Safari 在七天没有访问后就会删除。所以请不时“保存备份”。“存为 zip”并解压之后，也可以用 grade 命令给这个文件夹评分，结论相同。',
  case: (n) => `病例 ${n}`,
  levels: { easy: '从这里开始', medium: '再看仔细些', hard: '最难的几个' },
  terminal: '在终端里',
  install: '安装 grade',
};

export const listMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
