// Reads the cases of the bug clinic from labs/clinic, and their studies, when the website is built.
import type { Text } from '../lesson/scenarios.ts';
import type { Case, Study } from './cases.ts';

/** Turns the result of import.meta.glob into pairs of a file's base name, without extension, and its value. */
const byName = <T>(files: Record<string, T>): [string, T][] =>
  Object.entries(files).map(([path, v]) => [/([^/]+)\.\w+$/.exec(path)![1]!, v]);

/** All cases as [name, case] pairs. Names start with a number, which sorts the cases from easiest to hardest. */
export const CASES = byName(
  import.meta.glob<Case>('../../../labs/clinic/cases/[0-9]*.json', { eager: true, import: 'default' }),
).sort(([a], [b]) => (a < b ? -1 : 1));

/** The URL of each case's recorded failing run, by case name. */
export const RUN_URLS = new Map(
  byName(
    import.meta.glob<string>('../../../labs/clinic/runs/*.run', {
      eager: true,
      import: 'default',
      query: '?url&no-inline',
    }),
  ),
);

/** The events and the executed lines of each case's failing run, by case name. */
export const STUDIES = new Map(
  byName(
    import.meta.glob<Study>('../../../grader/internal/learn/casestudy/studies/*.json', {
      eager: true,
      import: 'default',
    }),
  ),
);

/** The description of each property that a run can violate, by property name. */
export const PROPERTIES = Object.values(
  import.meta.glob<Record<string, Text>>('../../../labs/clinic/cases/properties.json', {
    eager: true,
    import: 'default',
  }),
)[0]!;
