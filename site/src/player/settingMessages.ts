// This file contains the English and Chinese names of the playground's cluster settings and their values. The settings
// menu and the player's captions use them.

const en = {
  set: {
    electionMs: 'Election timeout',
    heartbeatMs: 'Heartbeat',
    latencyMs: 'Message delay',
    loss: 'Message loss',
    preVote: 'PreVote',
    checkQuorum: 'CheckQuorum',
    persistence: 'Persistence',
    commitRule: 'Rule of section 5.4.2',
    randomTimeouts: 'Random timeouts',
    majority: 'Majority quorum',
    oneVote: 'One vote per term',
    logCheck: 'Log consistency check',
    electionRestriction: 'Election restriction',
    members: 'Members',
    maxPending: 'Max uncommitted entries',
    reads: 'Reads',
    snapshotEvery: 'Entries between snapshots',
    sessions: 'Sessions',
    leaseMs: 'Lease',
    fencing: 'Fencing tokens',
    jointConsensus: 'Joint consensus',
    policy: 'Policy',
    variant: 'Service',
  } as Record<string, string>,
  choices: {
    true: 'on',
    false: 'off',
    log: 'through the log',
    index: 'by the leader, after asking a majority',
    leader: 'by the leader alone',
    any: 'by any server',
    waitForBoth: 'wait for both',
    goOnAlone: 'go on alone',
    mapreduce: 'MapReduce',
    gfs: 'GFS',
    vmft: 'VM fault tolerance',
  } as Record<string, string>,
  ms: 'ms',
  colon: ': ',
};

const zh: typeof en = {
  set: {
    electionMs: '选举超时',
    heartbeatMs: '心跳间隔',
    latencyMs: '消息延迟',
    loss: '消息丢失率',
    preVote: 'PreVote（预投票）',
    checkQuorum: 'CheckQuorum（检查多数）',
    persistence: '持久化',
    commitRule: '5.4.2 节的规则',
    randomTimeouts: '随机超时',
    majority: '多数派规则',
    oneVote: '每个任期只投一票',
    logCheck: '日志一致性检查',
    electionRestriction: '选举限制',
    members: '成员数',
    maxPending: '未提交条目上限',
    reads: '读操作',
    snapshotEvery: '快照间隔的条目数',
    sessions: '会话',
    leaseMs: '租约',
    fencing: '防护令牌',
    jointConsensus: '联合共识',
    policy: '策略',
    variant: '服务',
  },
  choices: {
    true: '开',
    false: '关',
    log: '经过日志',
    index: '由领导者回复，先问过多数',
    leader: '由领导者独自回复',
    any: '问到谁就由谁回复',
    waitForBoth: '等两台都回复',
    goOnAlone: '跳过沉默者',
    mapreduce: 'MapReduce',
    gfs: 'GFS',
    vmft: '虚拟机容错',
  },
  ms: '毫秒',
  colon: '：',
};

export const SETTING_MESSAGES = { en, zh };

/** Turns an action such as "set electionMs 110 150" into "Election timeout: 110–150 ms". */
export function settingText(m: typeof en, action: string): string {
  const [, name = '', ...values] = action.split(' ');
  const value = values.map((v) => m.choices[v] ?? v).join('–');
  const unit = name.endsWith('Ms') ? ` ${m.ms}` : '';
  return `${m.set[name] ?? name}${m.colon}${value}${unit}`;
}
