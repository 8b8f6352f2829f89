// Turns the errors of an import into notices for the learner.
import type { Lang } from '../base/lang.ts';
import type { Problem } from '../grader/api.ts';
import { ArchiveError } from './archiveRules.ts';
import { FolderError } from './folder.ts';
import { importMessages } from './importMessages.ts';
import { NotTextError } from './keepText.ts';
import { codeMessages } from './messages.ts';

/** Formats a problem as the terminal does. */
function describeProblem({ file, line, reason, advice }: Problem, lang: Lang): string {
  const place = line ? `${file}:${line}: ` : `${file}: `;
  return place + reason[lang] + (advice ? `${lang === 'zh' ? '。' : '. '}${advice[lang]}` : '');
}

/** Quotes a name as Go does, with visible control characters, and shortens it if necessary. */
const quoteName = (name: string): string =>
  JSON.stringify(name.length > 100 ? `${name.slice(0, 100)}…` : name).replace(/\\\\|\\u00/g, (found) =>
    found === '\\u00' ? '\\x' : found,
  );

/** Returns the notice for an import that failed. */
export function describeImportError(e: unknown, lang: Lang): string {
  const m = importMessages(lang);
  if (e instanceof FolderError) return codeMessages(lang).trouble[e.code];
  if (e instanceof ArchiveError) return m.badArchive(m.reasons[e.code](quoteName(e.path)));
  if (e instanceof NotTextError) {
    // The advice is long, and usually the same for all files.
    const others = e.problems.slice(0, -1).map(({ file }) => file!);
    return m.nothingImported(describeProblem(e.problems.at(-1)!, lang), others);
  }
  return String(e);
}
