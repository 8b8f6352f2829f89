// Finds the source lines and the commands in a text report, so that a student without a terminal can click them. The
// patterns describe the grade command's syntax, which is the same in all languages.

export type ReportLink =
  | { kind: 'line'; file: string; line: number }
  | { kind: 'test' | 'replay'; test: string; seed: number }
  | { kind: 'part'; part: string }
  | { kind: 'hints'; hints: number }
  | { kind: 'seeds'; seeds: number }
  | { kind: 'prints'; test?: string }
  | { kind: 'races' | 'verbose' | 'rest' | 'reference' };

export interface Piece {
  text: string;
  link?: ReportLink;
}

/** Matches the flags that only select the student's lab. */
const LAB_FLAGS = String.raw`(?: --(?:lab|raft) \w+)*`;
/** Matches a test and its seed. A command omits the default seed, which is 1. */
const ONE_RUN = String.raw`(\w+/\w+)(?: --seed (\d+))?${LAB_FLAGS}`;

/** Splits a text at its links. `files` and `parts` list the checkout's paths and the names of the graded parts. */
export function splitAtLinks(text: string, files: string[], parts: string[]): Piece[] {
  const rules: [string, (a: string, b: string | undefined) => ReportLink | false][] = [
    // Of two matches at the same place, the earlier rule wins.
    [`grade ${ONE_RUN} --prints`, (test) => ({ kind: 'prints', test })],
    [`grade ${ONE_RUN}`, (test, seed) => ({ kind: 'test', test, seed: Number(seed ?? 1) })],
    [
      `grade (?:debug|view) .*?${ONE_RUN}`,
      (test, seed) => ({ kind: 'replay', test, seed: Number(seed ?? 1) }),
    ],
    [String.raw`grade\s+race(?: \w+/\w+(?: --seed \d+)?)?${LAB_FLAGS}`, () => ({ kind: 'races' })],
    [String.raw`grade\s+vet|--verbose|(?<![\w-])-v\b`, () => ({ kind: 'verbose' })],
    [String.raw`grade\s+(\w+)`, (part) => parts.includes(part) && { kind: 'part', part }],
    [String.raw`--hints\s+(\d+)`, (hints) => ({ kind: 'hints', hints: Number(hints) })],
    // With one seed, the flag belongs to a command that repeats a run.
    [String.raw`--seeds\s+(\d+)`, (seeds) => Number(seeds) > 1 && { kind: 'seeds', seeds: Number(seeds) }],
    [String.raw`--all\b`, () => ({ kind: 'rest' })],
    [String.raw`--prints\b`, () => ({ kind: 'prints' })],
    [String.raw`--raft\s+reference`, () => ({ kind: 'reference' })],
  ];
  const found = rules.flatMap(([pattern, toLink]) =>
    [...text.matchAll(new RegExp(pattern, 'g'))].map((m) => ({
      at: m.index,
      text: m[0],
      link: toLink(m[1]!, m[2]),
    })),
  );

  // A path may contain spaces or Chinese, so only the list of files tells where it starts.
  for (const { index, 1: line } of text.matchAll(/(?<=\.go):(\d+)/g)) {
    const [file] = files.filter((path) => text.endsWith(path, index)).sort((a, b) => b.length - a.length);
    if (file)
      found.push({
        at: index - file.length,
        text: `${file}:${line}`,
        link: { kind: 'line', file, line: Number(line) },
      });
  }

  const pieces: Piece[] = [];
  let end = 0;
  for (const match of found.sort((a, b) => a.at - b.at)) {
    if (!match.link || match.at < end) continue;
    pieces.push({ text: text.slice(end, match.at) }, { text: match.text, link: match.link });
    end = match.at + match.text.length;
  }
  return [...pieces, { text: text.slice(end) }].filter((piece) => piece.text !== '');
}
