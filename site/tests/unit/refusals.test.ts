// Lists every way in which an action on a cluster can fail, causes each one, and checks its sentence in both languages.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { ActionError } from '../../src/cluster/api.ts';
import { interactiveMessages } from '../../src/interactive/messages.ts';
import {
  describeResult,
  findArgumentRefusal,
  findDelayRefusal,
  findPauseRefusal,
  findProposalRefusal,
  findStateRefusal,
  type Refusal,
} from '../../src/interactive/refusals.ts';
import { describeRecord } from '../../src/player/describe.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { emptyClusterScript, INITIAL_SCRIPT } from '../../src/playground/scenarios.ts';
import { Engine, root } from './engine.ts';

const engine = await Engine.load();
const MEMBERS_SCRIPT = `${emptyClusterScript(5, 0, 1)}set members 3\nat 100000000 timeOut S0\nuntil 500000000\n`;

/** Performs the actions on the default cluster, and returns the reason for which it refuses the last one. */
async function refusalOfCluster(...actions: string[]): Promise<Refusal | undefined> {
  const session = engine.openSession(INITIAL_SCRIPT);
  for (const action of actions.slice(0, -1)) await session.act(action);
  try {
    await session.act(actions.at(-1)!);
    return undefined;
  } catch (e) {
    if (!(e instanceof ActionError)) throw e;
    return e.reason;
  }
}

/** Performs the earlier actions on the default cluster, and returns the reason for disabling the button of `line`. */
async function refusalOfMenu(line: string, node: number, ...earlier: string[]): Promise<Refusal | undefined> {
  const session = engine.openSession(INITIAL_SCRIPT);
  for (const action of earlier) await session.act(action);
  return findStateRefusal(line, node, session.model.stateAfter(session.model.count));
}

/** Ways to cause each refusal. The type check fails if one is missing. */
const CAUSES: Record<Refusal, (() => Refusal | undefined | Promise<Refusal | undefined>)[]> = {
  noSuchServer: [
    () => refusalOfCluster('crash S0', 'crash leader'),
    () => refusalOfCluster('crash S0', 'set members 3'),
  ],
  messageGone: [() => refusalOfCluster('dropMessage 1')],
  clientBusy: [
    () => refusalOfCluster('client C1 get - x', 'client C1 get - x'),
    () => refusalOfMenu('client C1 get - x', 5, 'client C1 get - x'),
  ],
  slowHeartbeat: [
    () => refusalOfCluster('set heartbeatMs 150'),
    () => refusalOfCluster('set electionMs 40 60'),
  ],
  badSetting: [() => refusalOfCluster('set maxPending -1'), () => refusalOfCluster('set members 6')],
  badText: [
    () => refusalOfCluster('propose S0 1 a\tb'),
    () => refusalOfCluster(`client C1 put - x ${'y'.repeat(5000)}`),
  ],
  runFull: [() => refusalOfCluster('wait\n'.repeat(19_996).trim(), 'wait')],
  unsupported: [() => refusalOfCluster('crash C1')],
  noTimer: [() => refusalOfMenu('timeOut S0', 0)],
  // The test of the results causes this one.
  linksUnchanged: [],
  badCount: [-1, 0, 1.5, 1001, null].map((count) => () => findProposalRefusal('x', count)),
  badDelay: [-1, null].map((ms) => () => findDelayRefusal(ms)),
  badPause: [0, null].map((ms) => () => findPauseRefusal(ms)),
  badKey: ['', ' ', 'a b'].map((key) => () => findArgumentRefusal({ key, value: '1' })),
  emptyValue: [() => findProposalRefusal(' ', 1), () => findArgumentRefusal({ key: 'x', value: '' })],
};

for (const [reason, causes] of Object.entries(CAUSES)) {
  test(`the refusal ${reason} has a sentence in both languages`, async () => {
    for (const cause of causes) assert.equal(await cause(), reason, String(cause));
    assert.match(interactiveMessages('en').refusals[reason as Refusal], /^[A-Z][^\p{Script=Han}]+\.$/u);
    assert.match(interactiveMessages('zh').refusals[reason as Refusal], /^[^A-Za-z]+。$/);
  });
}

test('the list has each refusal of the simulator', () => {
  const source = readFileSync(`${root}wasm/internal/session/refusal.go`, 'utf8');
  const reasons = [...source.matchAll(/ Refusal = "(.+?)"/g)].map((match) => match[1]!);
  assert.ok(reasons.length > 0);
  assert.deepEqual(
    reasons.filter((reason) => !(reason in CAUSES)),
    [],
  );
});

test('an action that can work is not refused', async () => {
  assert.equal(await refusalOfMenu('timeOut S1', 1), undefined);
  assert.equal(await refusalOfMenu('client C1 get - x', 5), undefined);
  assert.equal(findProposalRefusal('x', 1000), undefined);
  assert.equal(findArgumentRefusal({ key: 'x', value: 'two words' }), undefined);
  assert.equal(findArgumentRefusal({}), undefined);
});

test('the notice of a performed action tells its result', async () => {
  // Each case has a script, the actions, and the notice of the last action in English and in Chinese.
  for (const [script, actions, en, zh] of [
    [INITIAL_SCRIPT, ['propose S0 1 x'], 'Done: Propose x to S0', '已向 S0 提议命令 x'],
    [INITIAL_SCRIPT, ['cut S0 all\ncut all S0'], 'Done: Cut off S0', '已隔离 S0'],
    [INITIAL_SCRIPT, ['timeOut S1'], 'Done: Time out S1', '已让 S1 超时'],
    [INITIAL_SCRIPT, ['propose S1 1 x'], 'S1 isn’t the leader, and refuses', 'S1 不是领导者，拒绝了请求'],
    [
      INITIAL_SCRIPT,
      ['set maxPending 1', 'propose S0 1 x', 'propose S0 1 y'],
      'S0 has too many uncommitted entries, and refuses',
      'S0 未提交的条目太多，拒绝了请求',
    ],
    [
      INITIAL_SCRIPT,
      ['set maxPending 2', 'propose S0 5 x'],
      'After 2 of 5 commands, S0 has too many uncommitted entries, and refuses',
      '5 条命令只接受了 2 条：S0 未提交的条目太多，拒绝了请求',
    ],
    [
      MEMBERS_SCRIPT,
      ['set members 4', 'set members 5'],
      'S0 refuses to change the members until its entries are committed',
      'S0 还有条目没有提交，拒绝了成员变更',
    ],
    [
      INITIAL_SCRIPT,
      ['crash S0 before save', 'propose S0 1 x'],
      'S0 stopped before it answered',
      'S0 还没回复就停止了',
    ],
    [
      INITIAL_SCRIPT,
      ['timeOut S0'],
      'This server has no election timer running.',
      '这台服务器的选举计时器没有在运行。',
    ],
    [
      INITIAL_SCRIPT,
      ['partition S0/rest', 'partition S0/rest'],
      'The links already are that way.',
      '这些链路本来就是这样。',
    ],
  ] as const) {
    const session = engine.openSession(script);
    for (const action of actions.slice(0, -1)) await session.act(action);
    const result = await session.act(actions.at(-1)!);

    const refused = !en.startsWith('Done');
    assert.deepEqual(describeResult(session.model, result, 'en'), { text: en, refused });
    assert.deepEqual(describeResult(session.model, result, 'zh'), { text: zh, refused });
  }
});

test('the events of a refused command quote no Go error', async () => {
  const session = engine.openSession(INITIAL_SCRIPT);
  const { model } = session;
  const first = model.count;
  await session.act('propose S1 1 x');
  assert.deepEqual(
    model.records.slice(first).map((r, i) => describeRecord(playerMessages('zh'), model, r, first + i)),
    ['S1 拒绝了“x”', 'S1 不是领导者，拒绝了请求'],
  );
});

test('the settings don’t show a membership that the leader refused', async () => {
  const session = engine.openSession(MEMBERS_SCRIPT);
  await session.act('set members 4');
  await session.act('set members 5');
  assert.deepEqual(session.settings().get('members'), ['4']);
});
