// The texts for navigating the curriculum and for the home page's cluster, in English and Chinese.
import type { Lang } from '../base/lang.ts';

const en = {
  lesson: (n: number) => `Lesson ${n}`,
  step: (n: number) => `Step ${n}`,
  steps: (from: number, to: number) => `Steps ${from}–${to}`,
  exam: 'Exam',
  examOn: (title: string) => `Exam: ${title}`,
  chapter: (n: number) => `Chapter ${n}`,
  lab: 'Lab',
  count: (done: number, all: number) => `${done} of ${all}`,
  finished: 'Finished',
  here: 'You are here',
  article: 'Article',
  aboutArticle: 'Turn each rule off, and see what breaks',
  readOn: 'Continue reading',
  firstGo: 'Write your first Go',
  go: (label: string) => `Continue: ${label}`,
  left: (n: number, all: number) => `, ${n} of ${all} tasks and questions to go`,
  end: 'Continue with the labs',
  built: 'You have built Raft.',
  finale: 'Run it and share it',
  toFinale: 'Finale: run it and share it',
  write: 'Code it',
  inCode: 'This lesson in code:',
  offer: 'Now build it yourself',
  offerText:
    'You have watched servers elect a leader. Write that election in Go, a few lines at a time, right here in the browser. You can read the other lessons whenever you need them.',
  firstStep: (title: string) => `Start step 1: ${title}`,
};

const zh: typeof en = {
  lesson: (n) => `第 ${n} 课`,
  step: (n) => `第 ${n} 步`,
  steps: (from, to) => `第 ${from}–${to} 步`,
  exam: '测验',
  examOn: (title) => `测验：${title}`,
  chapter: (n) => `第 ${n} 章`,
  lab: '实验',
  count: (done, all) => `${done}/${all}`,
  finished: '已完成',
  here: '你在这里',
  article: '文章',
  aboutArticle: '逐条关掉规则，看看哪里出错',
  readOn: '继续阅读',
  firstGo: '写下第一行 Go',
  go: (label) => `继续：${label}`,
  left: (n, all) => `，还剩 ${n}/${all} 个任务和问题`,
  end: '继续做实验',
  built: '你已经写出了 Raft。',
  finale: '运行并分享它',
  toFinale: '终章：运行并分享它',
  write: '写代码',
  inCode: '本课对应的代码：',
  offer: '现在自己动手写',
  offerText:
    '你已经看过服务器怎样选出领导者。接下来就在浏览器里用 Go 把选举写出来，每次只写几行。其他课程可以等用到时再看。',
  firstStep: (title) => `开始第 1 步：${title}`,
};

export const curriculumMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);

// Each caption must fit on one line on a phone, so that the content below doesn't move when the caption changes.
const heroEn = {
  cluster: 'A Raft cluster of five servers, in slow motion',
  leads: (leader: string) => `${leader} leads. The others copy its log.`,
  noLeader: 'The leader is gone. Who will notice first?',
  election: 'A timer ran out. The servers vote.',
  enough: (leader: string, up: number, all: number) => `${leader} leads. ${up} of ${all} servers are enough.`,
  noMajority: 'No majority, so Raft waits. Restart a server.',
  hint: 'It’s live. Press a server to crash or restart it.',
  crash: (server: string) => `Crash ${server}`,
  restart: (server: string) => `Restart ${server}`,
};

export type HeroMessages = typeof heroEn;

const heroZh: HeroMessages = {
  cluster: '五台服务器组成的 Raft 集群，慢速播放',
  leads: (leader) => `${leader} 是领导者，其他服务器复制它的日志。`,
  noLeader: '领导者不见了。谁会最先发现？',
  election: '有计时器到时了，大家开始投票。',
  enough: (leader, up, all) => `${leader} 是领导者。${all} 台里有 ${up} 台就够了。`,
  noMajority: '凑不齐多数派，只能等待。重启一台试试。',
  hint: '这不是录像。点击服务器，让它崩溃或重启。',
  crash: (server) => `让 ${server} 崩溃`,
  restart: (server) => `重启 ${server}`,
};

export const heroMessages = (lang: Lang): HeroMessages => (lang === 'zh' ? heroZh : heroEn);
