// Converts older formats of lesson.json to the current one, before schema.ts validates the file. The interfaces in
// this file describe the oldest format.

interface Action {
  [word: string]: unknown;
  do: string;
  groups?: string[][];
}

interface Scenario {
  [key: string]: unknown;
  kind?: string;
  config?: Record<string, unknown>;
  load?: { client: string; op: string; everyMs: number; value?: string }[];
  actions?: unknown[];
  logs?: boolean;
}

interface Lesson {
  scenario?: Scenario;
  tasks?: { scenario?: Scenario; solution?: unknown[] }[];
}

/** Maps each verb to the keys of its action object, in the order in which an action line lists their values. */
const ACTION_KEYS: Record<string, string> = {
  crash: 'server between',
  restart: 'server',
  timeOut: 'server',
  cut: 'from to',
  heal: 'from to',
  partition: 'groups',
  drop: 'from to method',
  delay: 'from to ms method',
  duplicate: 'from to ms method',
  propose: 'server times value',
  client: 'client op server key value',
  set: 'name value',
};

/** Converts an action such as {at: 100, do: 'crash', server: 'S1'} to the line "100 crash S1". */
function formatAction(action: unknown): unknown {
  if (typeof action === 'string') return action;

  const a = action as Action;
  const groups = a.groups?.map((g) => g.join(',')).join('/');
  const fields: Record<string, unknown> = { server: '-', times: 1, ...a, groups };
  const words = (ACTION_KEYS[a.do] ?? '').split(' ').flatMap((key) => fields[key]);
  return [fields['at'], a.do, ...words].filter((w) => w !== undefined).join(' ');
}

/** Converts the configuration of a cluster to script lines, such as "servers 5". */
function formatScript({ kind, servers, clients, seed, exact, config = {}, load = [] }: Scenario): string[] {
  const head = Object.entries({ kind, servers, clients, seed }).filter(([, value]) => value !== undefined);
  return [
    ...head,
    ...(exact ? [['exact']] : []),
    ...Object.entries(config).map(([name, value]) => ['set', name, value].flat()),
    ...load.map((l) => ['load', l.client, l.op, l.everyMs, l.value ?? '']),
  ].map((words) => words.join(' ').trimEnd());
}

/** Converts a lesson to the current format. A lesson that is already in that format is returned unchanged. */
export const migrateLesson = (lesson: unknown): unknown => migratePages(migrateObjects(lesson));

/**
 * Converts the old field `pages` to scripts named page-N. The old field was for pages without a task. It maps a page
 * number to the actions that set up the page's cluster.
 */
function migratePages(lesson: unknown): unknown {
  const { pages, scripts, ...rest } = lesson as { pages?: object; scripts?: object };
  if (!pages) return lesson;
  const named = Object.entries(pages).map(([number, actions]) => [`page-${number}`, { actions }]);
  return { ...rest, scripts: { ...Object.fromEntries(named), ...scripts } };
}

/** Converts the oldest format, in which the cluster's configuration and the actions are objects, not lines. */
function migrateObjects(lesson: unknown): unknown {
  const { scenario: base, tasks = [], ...rest } = lesson as Lesson;
  if (!base?.config) return lesson;

  const migrateScenario = (s: Scenario): object => ({
    script: formatScript(s),
    ...(s.actions && { actions: s.actions.map(formatAction) }),
    ...(s.logs !== undefined && { logs: s.logs }),
  });

  return {
    ...rest,
    scenario: migrateScenario(base),
    tasks: tasks.map((t) => {
      let override = t.scenario;
      // A task's script normally only adds lines to the lesson's script. The task needs a complete script in two
      // cases:
      // - It uses a different kind of cluster, which must not inherit the lesson's settings.
      // - It defines a client load, which must replace the lesson's client load.
      if (override?.kind && override.kind !== base.kind) override = { ...base, ...override };
      else if (override?.load)
        override = { ...base, ...override, config: { ...base.config, ...override.config } };
      return {
        ...t,
        scenario: override && migrateScenario(override),
        solution: t.solution?.map(formatAction),
      };
    }),
  };
}
