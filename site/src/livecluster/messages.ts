// The user interface texts of the live cluster, which runs the learner's program.

import type { Lang } from '../base/lang.ts';

const en = {
  label: 'Your code as a live cluster',
  loading: 'Starting your servers…',
  failed: (why: string) => `The cluster has stopped: ${why}`,
  quiet: 'These servers run your code. So far, they send no messages. They restart whenever you edit.',
  same: 'With the new code, your scenario has the same votes, leaders and commits.',
  differs: (s: string) => `First difference, at ${s} s.`,
  gone: (what: string) => `No longer: ${what}.`,
  fresh: (what: string) => `New: ${what}.`,
  showIt: 'Show it',
  details: 'Details',
  replay: 'Replay',
  again: 'Start over',
  takeOver: 'Take over from here',
  leave: 'Back to your cluster',
  testLine: 'The test is at:',
  save: 'Save as a test',
  saveHelp: 'Run it with',
  restart: 'New scenario',
  servers: 'Servers',
  seed: 'Seed',
  needsDisk: 'This is expected until your server saves its state.',
  variables: 'Variables in the cluster view',
  choose: 'Choose…',
  none: 'None of these',
  questions: {
    log: 'Which field is the log?',
    entryTerm: 'Which field of an entry is its term?',
    vote: 'Which field holds the vote?',
    commit: 'Which field is the commit index?',
    snapshot: 'Which field is the last index in the snapshot?',
    candidate: 'When is a server a candidate?',
    timer: 'Which field is the time of the next election?',
  } as Record<string, string>,
};

export type LiveClusterMessages = typeof en;

const zh: LiveClusterMessages = {
  label: '运行你的代码的集群',
  loading: '正在启动你的服务器…',
  failed: (why) => `集群已停止：${why}`,
  quiet: '这些服务器运行的是你的代码，目前还没有发送消息。每次修改代码后，它们都会重新启动。',
  same: '已用新代码重放你的场景：投票、领导者和提交都没有变。',
  differs: (s) => `第一处不同在 ${s} 秒。`,
  gone: (what) => `不再发生：${what}。`,
  fresh: (what) => `新出现：${what}。`,
  showIt: '查看',
  details: '详情',
  replay: '重放',
  again: '重新开始',
  takeOver: '从这里接手',
  leave: '回到你的集群',
  testLine: '测试执行到：',
  save: '存为测试',
  saveHelp: '运行方法：',
  restart: '新场景',
  servers: '服务器',
  seed: '种子',
  needsDisk: '在实现持久化之前，这是正常的。',
  variables: '集群视图中的变量',
  choose: '请选择…',
  none: '都不是',
  questions: {
    log: '哪个字段是日志？',
    entryTerm: '日志条目的哪个字段是任期？',
    vote: '哪个字段记录投票给了谁？',
    commit: '哪个字段是提交索引？',
    snapshot: '哪个字段是快照包含的最后一个索引？',
    candidate: '服务器什么时候是候选人？',
    timer: '哪个字段是下一次选举的时间？',
  },
};

export const liveClusterMessages = (lang: Lang): LiveClusterMessages => (lang === 'zh' ? zh : en);
