// The shape of labs/lessons/*/lesson.json, which FORMAT.md there explains. The page's build and the
// unit tests read lessons with it. The tests also play each task's solution, which finds lines that the
// cluster refuses, and names that stand for nobody.
import { z } from 'astro/zod';
import { migrateLesson } from './legacyFormat.ts';

const nonEmpty = z.string().trim().min(1);
export const textSchema = z.strictObject({ en: nonEmpty, zh: nonEmpty });
const id = z.string().regex(/^[a-z0-9]+(-[a-z0-9]+)*$/, 'expected lower-case words with dashes');
const ms = z.number().min(0);

const serverOrClass = z.string().regex(/^(leader|staleLeader|follower|candidate|minority|majority|S\d)$/);
const node = z.string().regex(/^(S\d|C[1-9])$/);
const number = z.number();
const flag = z.literal(true);

/** An event or a state, and what it says about it: EVENT_KEYS and STATE_KEYS list the keys of each. */
const predicate = z
  .strictObject({
    event: nonEmpty,
    state: nonEmpty,
    server: serverOrClass,
    between: flag,
    term: number,
    value: nonEmpty,
    wasOn: z.literal('majority'),
    oldTerm: flag,
    command: flag,
    servers: z.union([z.int().min(1), z.literal('all')]),
    client: node,
    op: nonEmpty,
    result: z.string(),
    requests: number,
    property: z.union([nonEmpty, z.array(nonEmpty)]),
    atLeast: number,
    atMost: number,
    is: z.union([z.string(), number, z.boolean()]),
    minority: serverOrClass,
    sizes: z.array(z.int()),
    deaf: serverOrClass,
    mute: serverOrClass,
    from: node,
    to: node,
    conflict: flag,
    entries: number,
    name: nonEmpty,
  })
  .partial();
export type Predicate = z.infer<typeof predicate>;

/** The keys of each predicate; those with ! must be there. */
export const EVENT_KEYS: Record<string, string> = {
  crash: 'server between',
  restart: 'server',
  campaign: 'server',
  elected: 'server',
  stepDown: 'server',
  termAbove: 'term! server',
  splitVote: '',
  accepted: 'server value',
  refused: 'server',
  busy: 'server',
  appended: 'server value',
  overwritten: 'server value wasOn',
  committed: 'value oldTerm command server',
  applied: 'value servers',
  invoked: 'client op value',
  returned: 'client op result requests',
  violated: 'property!',
  dropped: '',
  duplicated: '',
  compacted: 'server',
  installed: 'server',
};
export const STATE_KEYS: Record<string, string> = {
  leader: 'server',
  noLeader: '',
  leaders: 'atLeast!',
  candidates: 'atLeast!',
  down: 'servers!',
  partition: 'minority sizes',
  isolated: 'server!',
  oneWay: 'deaf mute',
  cut: 'from! to!',
  healed: '',
  logsDiffer: 'atLeast conflict',
  logsEqual: 'entries',
  lag: 'entries!',
  unapplied: 'entries!',
  restored: 'entries!',
  logsEmpty: '',
  allCompacted: '',
  majorityUncommitted: '',
  waiting: 'client',
  lockHeldTwice: '',
  config: 'name! atLeast atMost is',
};

/** Says what is wrong with the keys of a predicate. */
function checkPredicateKeys(p: Predicate, context: z.RefinementCtx): void {
  const report = (message: string): void => context.addIssue({ code: 'custom', message });
  const row =
    p.event === undefined ? STATE_KEYS[p.state ?? ''] : p.state === undefined && EVENT_KEYS[p.event];
  if (typeof row !== 'string') {
    report(`expected an event or a state, found ${p.event ?? p.state}`);
    return;
  }
  const keys = row.split(' ');
  const given = Object.keys(predicate.shape).filter((key) => key in p && key !== 'event' && key !== 'state');
  for (const key of given) if (!row.match(`\\b${key}\\b`)) report(`${key} has no meaning here`);
  for (const key of keys) if (key.endsWith('!') && !given.includes(key.slice(0, -1))) report(`expected ${key}`);
}

/** Says what is wrong with the keys of a step, which is an action or a predicate. */
function checkSubgoalKeys(s: Predicate & { do?: string | undefined }, context: z.RefinementCtx): void {
  if (s.do === undefined) {
    checkPredicateKeys(s, context);
    return;
  }
  for (const key of [...Object.keys(predicate.shape), 'forMs', 'withinMs', 'while'])
    if (key in s) context.addIssue({ code: 'custom', message: `${key} has no meaning in an action` });
}

const ACTION = /^(healAll$|(crash|restart|timeOut|cut|heal|partition|propose|client|set) \S)/;

const condition = predicate.superRefine(checkPredicateKeys);
const subgoal = predicate
  .extend({
    say: textSchema,
    /** The action that the learner has to do; see actionPatterns.ts. */
    do: z.string().regex(ACTION, 'expected an action').optional(),
    /** Time stands still until the action is done. */
    pause: flag.optional(),
    /** Advice for a learner whose try goes wrong at this step. */
    advice: textSchema.optional(),
    count: z.int().min(1).optional(),
    forMs: ms.optional(),
    withinMs: ms.optional(),
    /** An event after which the step can't match any more, and what to tell the learner. */
    miss: z
      .strictObject({ when: condition.refine((p) => p.event, 'expected an event'), say: textSchema })
      .optional(),
    without: z.array(condition).optional(),
    while: z.array(condition.refine((p) => p.state, 'expected a state')).optional(),
  })
  .superRefine(checkSubgoalKeys)
  .refine((s) => !(s.count && s.state) && !(s.forMs && s.event), 'count is for events, forMs for states')
  .refine((s) => !s.pause || s.do, 'pause is for actions');
export type Subgoal = Omit<z.infer<typeof subgoal>, 'say'>;

const actionKind = z.enum([
  'crash',
  'restart',
  'timeOut',
  'cut',
  'heal',
  'message',
  'propose',
  'client',
  'set',
]);
export type ActionKind = z.infer<typeof actionKind>;

const goal = z
  .strictObject({ steps: z.array(subgoal).min(1), forbids: z.array(actionKind).optional() })
  .refine(({ steps }) => steps[0]?.do || !steps.some((s) => s.do), 'a checklist begins with an action');

const nodeCardKind = z.enum(['start', 'vote', 'session', 'lease', 'members']);
export type NodeCardKind = z.infer<typeof nodeCardKind>;

const scenario = z.strictObject({
  script: z.array(nonEmpty),
  actions: z.array(nonEmpty).optional(),
  /** The panel with the logs is open from the start, where there is room. */
  logs: z.boolean().optional(),
  /** The panel is open with this view, where there is room. */
  view: z.enum(['logs', 'spacetime', 'events', 'clients']).optional(),
  /** The cards that the nodes get; see nodeCards.ts. */
  draws: z.array(nodeCardKind).optional(),
});
export type Scenario = z.infer<typeof scenario>;

const choice = z.strictObject({ text: textSchema, correct: z.boolean().optional() });
const choices = <T extends typeof choice>(choiceSchema: T) =>
  z
    .array(choiceSchema)
    .min(2)
    .refine((all) => all.some((c) => c.correct), 'no choice is correct');

const prediction = z.strictObject({ prompt: textSchema, choices: choices(choice) });
export type Prediction = z.infer<typeof prediction>;

/** Changes to the lesson's scenario, or to the end of the script `from`. "name:3" ends with sentence 3. */
const scenarioOverride = scenario.extend({ from: z.string().regex(/^[a-z0-9-]+(:[1-9]\d*)?$/) }).partial();
export type ScenarioOverride = z.infer<typeof scenarioOverride>;

/** Facts by their subjects, such as {"S1 S2": "follower, term 1"}. Only tests read them. */
const assertions = z.record(nonEmpty, nonEmpty);

const sentence = z.strictObject({
  /** Asked before the sentence is told. */
  expect: prediction.optional(),
  actions: z.array(nonEmpty).optional(),
  until: z.int().min(1),
  shows: assertions.optional(),
});
export type Sentence = z.infer<typeof sentence>;

const script = scenarioOverride.extend({ story: z.array(sentence).min(1).optional(), shows: assertions.optional() });

/** A wrong try, and how the page must judge it. Only tests read it. */
const mistake = z.strictObject({
  actions: z.array(nonEmpty),
  ticks: z.int(),
  setback: nonEmpty,
  lost: z.boolean(),
  /** How many actions remain after going back. */
  keeps: z.int(),
});

const task = z
  .strictObject({
    id,
    title: textSchema,
    text: textSchema,
    hint: textSchema,
    /** Only its goal is told. It needs no prediction, and isn't part of the progress. */
    challenge: flag.optional(),
    /** What a challenge counts, instead of all actions. */
    counts: z.enum(['crash', 'cut']).optional(),
    /** It goes on with the run in which the learner has solved the task before it. */
    continues: flag.optional(),
    expect: prediction.optional(),
    won: z.strictObject({ title: textSchema, text: textSchema }),
    scenario: scenarioOverride.optional(),
    goal,
    solution: z.array(nonEmpty).min(1),
    mistakes: z.array(mistake).optional(),
  })
  .refine((t) => !t.challenge !== !t.expect, 'expected a prediction, or else a challenge');
export type Task = z.infer<typeof task>;

export const questionSchema = z.strictObject({
  id,
  prompt: textSchema,
  choices: choices(choice.extend({ why: textSchema })),
});
export type Question = z.infer<typeof questionSchema>;

export const lessonSchema = z.preprocess(
  migrateLesson,
  z
    .strictObject({
      scenario,
      /** The stage looks like the home page, runs at once, and offers only to crash and to restart. */
      calm: flag.optional(),
      scripts: z.record(id, script).optional(),
      /** For each page, the numbers N for which #scene-N leads to it. By default, its position. */
      anchors: z.array(z.array(z.int().min(1)).min(1)).optional(),
      /** The tasks and questions that were removed, each with the anchor of the page that replaces it. */
      retired: z.record(id, z.int().min(1)).optional(),
      tasks: z.array(task),
      questions: z.array(questionSchema).min(2).max(4),
    })
    .refine(({ tasks, questions }) => {
      const ids = [...tasks, ...questions].map((x) => x.id);
      return new Set(ids).size === ids.length;
    }, 'an id is used twice')
    .refine(({ tasks }) => {
      const challenges = tasks.filter((t) => t.challenge).length;
      return challenges < 2 && tasks.length - challenges >= 1 && tasks.length - challenges <= 5;
    }, 'expected 1 to 5 tasks, and at most one challenge'),
);
export type Lesson = z.infer<typeof lessonSchema>;
export type Text = z.infer<typeof textSchema>;
