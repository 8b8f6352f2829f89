// The schema of labs/lessons/*/lesson.json, which labs/lessons/FORMAT.md explains. The site's build and the unit tests
// validate the lessons against this schema. The schema doesn't check that actions can be executed. The tests check
// that by playing each task's solution.
import { z } from 'astro/zod';

const nonEmpty = z.string().trim().min(1);
export const textSchema = z.strictObject({ en: nonEmpty, zh: nonEmpty });
const id = z.string().regex(/^[a-z0-9]+(-[a-z0-9]+)*$/, 'expected lower-case words with dashes');
const ms = z.number().min(0);

const serverOrClass = z.string().regex(/^(leader|staleLeader|follower|candidate|minority|majority|S\d)$/);
const node = z.string().regex(/^(S\d|C[1-9])$/);
const number = z.number();
const flag = z.literal(true);

/**
 * An event or a state that a goal can wait for, such as {event: 'crash', server: 'leader'}. Exactly one of `event` and
 * `state` is set, and the other keys narrow it down.
 */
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

/** The keys that each event allows, separated by spaces. A "!" marks a required key. */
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
/** The keys that each state allows, separated by spaces. A "!" marks a required key. */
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
  lockHeld: 'client!',
  lockHeldTwice: '',
  config: 'name! atLeast atMost is',
};

/** Adds a validation issue for an unknown event or state, for each unexpected key, and for each missing key. */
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
  for (const key of keys)
    if (key.endsWith('!') && !given.includes(key.slice(0, -1))) report(`expected ${key}`);
}

/** Validates the keys of a subgoal. A subgoal is either an action (with the key `do`) or a predicate, never both. */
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

/** One item of a task's goal: an action for the learner to do, or an event or state to wait for. */
const subgoal = predicate
  .extend({
    /** The text of the item in the task's checklist. */
    say: textSchema,
    /** A pattern for the action that the learner has to do, such as "crash follower". */
    do: z.string().regex(ACTION, 'expected an action').optional(),
    /** Pauses the cluster until the learner does the action. */
    pause: flag.optional(),
    /** Lets the learner do this action before the action of the previous subgoal. */
    eitherOrder: flag.optional(),
    /** Extra help that is shown if the learner makes a mistake at this subgoal. */
    advice: textSchema.optional(),
    /** How many times the event or action must happen. The default is 1. */
    count: z.int().min(1).optional(),
    /** How long the state must stay true. */
    forMs: ms.optional(),
    /** The time limit, counted from the completion of the previous subgoal. */
    withinMs: ms.optional(),
    /** An event that makes the subgoal impossible, and the message to show in that case. */
    miss: z
      .strictObject({ when: condition.refine((p) => p.event, 'expected an event'), say: textSchema })
      .optional(),
    /** Events and states that fail the task if they occur before the subgoal completes. */
    without: z.array(condition).optional(),
    /** States that must also be true for the subgoal to complete. */
    while: z.array(condition.refine((p) => p.state, 'expected a state')).optional(),
  })
  .superRefine(checkSubgoalKeys)
  .refine((s) => !(s.count && s.state) && !(s.forMs && s.event), 'count is for events, forMs for states')
  .refine((s) => !s.pause || s.do, 'pause is for actions');
export type Subgoal = Omit<z.infer<typeof subgoal>, 'say'> & { say?: Text | undefined };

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
  .refine(({ steps }) => steps[0]?.do || !steps.some((s) => s.do), 'a checklist begins with an action')
  .refine(
    ({ steps }) => steps.every((s, i) => !s.eitherOrder || (s.do && steps[i - 1]?.do)),
    'eitherOrder is for the second of two actions',
  );

const nodeCardKind = z.enum([
  'start',
  'vote',
  'votes',
  'session',
  'lease',
  'members',
  'answers',
  'chunk',
  'nextIndex',
]);
export type NodeCardKind = z.infer<typeof nodeCardKind>;

const scenario = z.strictObject({
  /** The lines that configure the cluster, such as "servers 5". */
  script: z.array(nonEmpty),
  /** The actions that run before the learner gets control, each with a time in ms: "100 timeOut S0". */
  actions: z.array(nonEmpty).optional(),
  /** A shorthand for `view: 'logs'`. */
  logs: z.boolean().optional(),
  /** On a wide screen, the details panel starts open and shows this view. */
  view: z.enum(['logs', 'spacetime', 'events', 'clients']).optional(),
  /** The kinds of information cards to show next to the nodes. */
  draws: z.array(nodeCardKind).optional(),
  /** How to draw a Raft cluster (drawings.ts). The other kinds of clusters always have the same drawing. */
  drawing: z.enum(['clients', 'majorities', 'rows']).optional(),
  /** What a line below a Raft cluster keeps track of (watch.ts): the leaders, or the fate of one proposed command. */
  watch: z.union([z.literal('leaders'), z.strictObject({ command: nonEmpty })]).optional(),
});
export type Scenario = z.infer<typeof scenario>;

const choice = z.strictObject({ text: textSchema, correct: z.boolean().optional() });
const choices = <T extends typeof choice>(choiceSchema: T) =>
  z
    .array(choiceSchema)
    .min(2)
    .refine((all) => all.some((c) => c.correct), 'no choice is correct');

/** A multiple-choice question about what the cluster will do next. */
const prediction = z.strictObject({ prompt: textSchema, choices: choices(choice) });
export type Prediction = z.infer<typeof prediction>;

/**
 * Changes to the lesson's default scenario. If the field `from` names an entry of Lesson.scripts, the changes apply to
 * the end of that script instead. The form "name:3" continues after the third sentence of the script's story.
 */
const scenarioOverride = scenario.extend({ from: z.string().regex(/^[a-z0-9-]+(:[1-9]\d*)?$/) }).partial();
export type ScenarioOverride = z.infer<typeof scenarioOverride>;

/** Maps parts of the cluster to their expected state, such as {"S1 S2": "follower, term 1"}. See claims.ts. */
export const assertions = z.record(nonEmpty, nonEmpty);

/** One sentence of a story, which is a narrated animation. The sentence's text is in the lesson's Markdown. */
export const sentenceSchema = z.strictObject({
  /** A prediction that the learner makes before the sentence plays. */
  expect: prediction.optional(),
  actions: z.array(nonEmpty).optional(),
  /** The virtual time, in ms, at which the sentence ends. */
  until: z.int().min(1),
  shows: assertions.optional(),
});
export type Sentence = z.infer<typeof sentenceSchema>;

export const scriptSchema = scenarioOverride.extend({
  story: z.array(sentenceSchema).min(1).optional(),
  shows: assertions.optional(),
});

/** A test case: wrong actions for a task, and the result that GoalChecker must give for them. */
const mistake = z.strictObject({
  actions: z.array(nonEmpty),
  /** The number of subgoals that complete. */
  ticks: z.int(),
  /** The expected Mistake.kind. */
  setback: nonEmpty,
  /** The expected Mistake.final. */
  lost: z.boolean(),
  /** The number of actions that remain after "Go back". */
  keeps: z.int(),
});

const task = z
  .strictObject({
    id,
    title: textSchema,
    text: textSchema,
    hint: textSchema,
    /** Marks an optional task that states only its goal. It has no checklist and no prediction. */
    challenge: flag.optional(),
    /** Scores a challenge by crashed servers or cut links. By default, every action counts. */
    counts: z.enum(['crash', 'cut']).optional(),
    /** If set, the task doesn't start a new cluster, but keeps the run in which the previous task was solved. */
    continues: flag.optional(),
    expect: prediction.optional(),
    /** The message that appears when the task is solved. */
    won: z.strictObject({ title: textSchema, text: textSchema }),
    scenario: scenarioOverride.optional(),
    goal,
    /** The picture that `won` and the text after the task describe. The player stops on it (taskEnding.ts). */
    ends: assertions.default({}),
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

/**
 * Expands the shorthand `pages`, which maps a page's number to the actions of its picture, into scripts named page-N.
 */
function expandPages(lesson: unknown): unknown {
  const { pages, scripts, ...rest } = lesson as { pages?: object; scripts?: object };
  if (!pages) return lesson;
  const named = Object.entries(pages).map(([number, actions]) => [`page-${number}`, { actions }]);
  return { ...rest, scripts: { ...Object.fromEntries(named), ...scripts } };
}

export const lessonSchema = z.preprocess(
  expandPages,
  z
    .strictObject({
      scenario,
      /**
       * Styles the cluster view like the home page. Except during the lesson's challenge task, the cluster also starts
       * automatically and offers only the actions "Crash" and "Restart".
       */
      calm: flag.optional(),
      /** Named scenarios. A page can narrate one as a story or show its final state, and a task can start from it. */
      scripts: z.record(id, scriptSchema).optional(),
      /**
       * For each page, the numbers N for which the URL fragment #scene-N opens that page. The default is the page's
       * number, starting at 1.
       */
      anchors: z.array(z.array(z.int().min(1)).min(1)).optional(),
      /** Keeps links to removed tasks and questions working. It maps each removed ID to a number in `anchors`. */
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
