// Reads the cases when the site is built.
import type { Text } from '../lesson/scenarios.ts';
import type { Case } from './cases.ts';

const byName = <T>(files: Record<string, T>): [string, T][] =>
  Object.entries(files).map(([path, v]) => [/([^/]+)\.\w+$/.exec(path)![1]!, v]);

/** All cases by name, the easiest first. */
export const CASES = byName(
  import.meta.glob<Case>('../../../labs/clinic/cases/[0-9]*.json', { eager: true, import: 'default' }),
).sort(([a], [b]) => (a < b ? -1 : 1));

/** Where the recorded run of each case is. */
export const RUN_URLS = new Map(
  byName(
    import.meta.glob<string>('../../../labs/clinic/runs/*.run', {
      eager: true,
      import: 'default',
      query: '?url&no-inline',
    }),
  ),
);

/** What each property means. */
export const PROPERTIES = Object.values(
  import.meta.glob<Record<string, Text>>('../../../labs/clinic/cases/properties.json', {
    eager: true,
    import: 'default',
  }),
)[0]!;
