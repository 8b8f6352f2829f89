// The texts that a screen reader speaks after a check: the headline, the first line, and the place in the code.
import type { Lang } from '../base/lang.ts';
import type { Opening, ReportProblem } from '../grader/api.ts';
import type { CodeHighlight } from '../livecluster/model.ts';
import type { GradingError } from './grading.svelte.ts';
import { codeMessages } from './messages.ts';
import { isFailure } from './testRows.ts';

const en = {
  stop: '.',
  place: (file: string, line: number) => `Line ${line} of ${file}`,
  range: (from: number, to: number) => `${from} to ${to}`,
  ran: (file: string, ranges: string[]) => `Lines that ran in ${file}: ${ranges.join(', ')}`,
  note: (line: number, text: string) => `Line ${line}: ${text}`,
};

const zh: typeof en = {
  stop: '。',
  place: (file, line) => `${file} 第 ${line} 行`,
  range: (from, to) => `${from} 至 ${to}`,
  ran: (file, ranges) => `${file} 中执行过的行：${ranges.join('、')}`,
  note: (line, text) => `第 ${line} 行：${text}`,
};

const TEXTS = { en, zh };

/** Joins the parts that exist. Each gets a full stop, at which a screen reader pauses. */
export function spokenSentences(lang: Lang, ...parts: (string | false | undefined)[]): string {
  return parts
    .filter((part) => typeof part === 'string' && part !== '')
    .map((part) => String(part).trim())
    .map((part) => (/[.!?…:。！？：]$/.test(part) ? part : part + TEXTS[lang].stop))
    .join(' ');
}

export function spokenPlace(lang: Lang, place: { file?: string; line?: number } | undefined): string {
  return place?.file && place.line ? TEXTS[lang].place(place.file, place.line) : '';
}

/** Returns a failure's place, if it has one. Its other quoted lines may be bystanders. */
export function placeOf({ line, code = [] }: Pick<Opening, 'line' | 'code'>): Opening['line'] {
  const quoted = code.flatMap((quote) => quote.lines);
  return quoted.find((l) => l.isPlace) ?? line;
}

export function spokenFailure(lang: Lang, headline: string, opening: Opening): string {
  return spokenSentences(lang, headline, opening.message[lang], spokenPlace(lang, placeOf(opening)));
}

/** Describes a grading that ended without a verdict, such as by its first compile error. */
export function spokenError(lang: Lang, { title, text, problems: [first] }: GradingError): string {
  return spokenSentences(lang, title, text.split('\n')[0], spokenPlace(lang, first), first?.reason[lang]);
}

/** Describes the failure that a report lists first, or returns '' if there is none. */
export function spokenFirstProblem(lang: Lang, problems: ReportProblem[]): string {
  const first = problems.find(isFailure);
  if (!first) return '';

  const label = codeMessages(lang).failureLabel(first.name ?? first.tests[0]!);
  return spokenSentences(
    lang,
    label,
    first.title[lang],
    spokenPlace(lang, first.line) || first.where?.[lang],
  );
}

/** Lists the lines that handled an event, and the notes at their ends. */
export function spokenHighlight(lang: Lang, { spans, notes }: CodeHighlight): string {
  const t = TEXTS[lang];
  const files = [...new Set(spans.map((span) => span.file))];
  const ran = files.map((file) => {
    const ranges = mergeSpans(spans.filter((span) => span.file === file));
    return t.ran(
      file,
      ranges.map(({ from, to }) => (from === to ? `${from}` : t.range(from, to))),
    );
  });
  return spokenSentences(lang, ...ran, ...notes.map(({ line, text }) => t.note(line, text)));
}

/** Sorts the spans of one file, and joins those that touch. */
function mergeSpans(spans: CodeHighlight['spans']): { from: number; to: number }[] {
  const merged: { from: number; to: number }[] = [];
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last && from <= last.to + 1) last.to = Math.max(last.to, to);
    else merged.push({ from, to });
  }
  return merged;
}
