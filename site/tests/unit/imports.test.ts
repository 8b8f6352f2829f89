// Tests that the pages refuse what `grade` refuses, and accept what it accepts, starting from an archive's bytes. The
// cases are those of the Go tests TestUnsafeArchivesAreRejected and TestFolders.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { zipSync } from 'fflate';
import { readCheckout } from '../../src/checkout/read.ts';
import type { ErrorResponse, Files, Text } from '../../src/grader/api.ts';
import { ARCHIVE_LIMITS, ArchiveError } from '../../src/workbench/archiveRules.ts';
import { isText, toContents, toShownText } from '../../src/workbench/fileContents.ts';
import { FolderError, type FolderErrorCode, fromZip, toZip } from '../../src/workbench/folder.ts';
import { describeImportError } from '../../src/workbench/importErrors.ts';
import { keepText, NotTextError } from '../../src/workbench/keepText.ts';
import { parseTxtar } from '../../src/workbench/txtar.ts';
import { GBK_COMMENT, type Member, tarGzOf, zipOf } from '../archives.ts';
import { root } from './engine.ts';
import { NodeGrader } from './graders.ts';

const { api } = await NodeGrader.load();

const openCheckout = (bytes: Uint8Array): Promise<Files> =>
  readCheckout({ kind: 'archive', name: 'lab', file: new File([new Uint8Array(bytes)], 'lab') });

const check = (files: Files, lab = '', raft = ''): Partial<ErrorResponse> =>
  JSON.parse(api.check(JSON.stringify(files), lab, raft)) as Partial<ErrorResponse>;

/** Imports a zip as a page with an editor does. */
async function openInEditor(zip: Uint8Array, lab = '', raft = ''): ReturnType<typeof keepText> {
  const files = fromZip(zip);
  return keepText(files, async () => ({ problems: check(files, lab, raft).problems ?? [] }));
}

// Archives that can't be unpacked

/** The Go type refusedArchive documents the fields. */
interface RefusedArchive {
  name: string;
  only?: string;
  members: { name: string; body?: string; repeat?: number; count?: number }[];
  damage?: keyof typeof DAMAGES;
  reason: Text;
}

const change = (b: Buffer, at: number, by: number): Buffer => b.fill(b[at]! ^ by, at, at + 1);
const DAMAGES = {
  cut: (b: Buffer) => b.subarray(0, b.length / 2),
  count: (b: Buffer) => change(change(b, b.length - 12, 2), b.length - 14, 2),
  password: (b: Buffer) => change(b, b.indexOf('PK\x01\x02') + 8, 1),
  checksum: (b: Buffer) => change(b, b.indexOf('PK\x01\x02') + 16, 1),
};

const refusedArchives = readFileSync(`${root}grader/batch/testdata/refused_archives.json`, 'utf8');
for (const { name, only, members, damage, reason } of JSON.parse(refusedArchives) as RefusedArchive[]) {
  test(`the archive "${name}" is refused with grade’s reason`, async () => {
    const all = members.flatMap(({ name, body: text = '', repeat = 1, count = 1 }) => {
      const body = Buffer.from(text.repeat(repeat));
      return Array.from({ length: count }, (_, i) => ({ name: name.replace('%d', String(i)), body }));
    });
    const damaged = (bytes: Buffer): Buffer => (damage ? DAMAGES[damage](bytes) : bytes);
    const hasReason = (e: unknown): true => {
      for (const lang of ['en', 'zh'] as const) {
        const text = describeImportError(e, lang);
        assert.ok(text.includes(reason[lang]), `want ${reason[lang]}, got ${text}`);
      }
      return true;
    };

    if (only !== 'zip') await assert.rejects(openCheckout(damaged(await tarGzOf(all))), hasReason);
    if (only === 'tar.gz') return;
    const zip = damaged(zipOf(all));
    await assert.rejects(openCheckout(zip), hasReason);
    assert.throws(() => fromZip(zip), hasReason);
  });
}

test('the limits on archives are those of grade', () => {
  const source = readFileSync(`${root}grader/internal/course/intake/limits.go`, 'utf8');
  const limit = (name: string): number =>
    Number(new RegExp(`${name} += ([\\d_]+)`).exec(source)![1]!.replaceAll('_', ''));
  assert.deepEqual(ARCHIVE_LIMITS, {
    archiveMiB: limit('MaxArchive'),
    unpackedMiB: limit('MaxUnpacked'),
    codeMiB: limit('maxKept'),
    entries: limit('MaxEntries'),
    hiddenEntries: limit('maxSkipped'),
    nameBytes: limit('maxName'),
    depth: limit('maxDepth'),
  });
});

test('an archive over the limit is refused', async () => {
  await assert.rejects(openCheckout(new Uint8Array((ARCHIVE_LIMITS.archiveMiB << 20) + 1)), {
    code: 'large',
  });
});

// Folders

const FOLDERS = `${root}grader/submission/testdata/`;
/** Latin-1 keeps the bytes of the files that aren't UTF-8. */
const readLatin1 = (name: string): string => readFileSync(FOLDERS + name, 'latin1');
const fromLatin1 = (text: string): string => Buffer.from(text, 'latin1').toString();

interface FolderCase {
  members: Member[];
  lab: string;
  raft: string;
  /** Whether the Go test compiles the folder. If not, `want` says nothing about type errors. */
  isBuilt: boolean;
  /** The kind of grade's error and its text, or '' if grade accepts the folder. */
  want: string;
}

/** Follows a case's instructions, which TestFolders documents. Returns undefined if no page can be in its situation. */
function readFolderCase(name: string): FolderCase | undefined {
  const text = readLatin1(name);
  const comment = text.slice(0, text.search(/^-- /m));
  const { want, ...own } = parseTxtar(text);
  const bases = [...comment.matchAll(/^\.with (.+)/gm)].map(([, base]) =>
    parseTxtar(readLatin1(`${base}.txt`)),
  );
  const files = new Map<string, string>([...bases, own].flatMap((part) => Object.entries(part)));
  const links = new Set<string>();
  const edit = (path: string, change: (text: string) => string) => files.set(path, change(files.get(path)!));

  let [dir, lab, raft] = ['', '', ''];
  for (const line of comment.match(/^\..*/gm) ?? []) {
    const [instruction, path = '', argument = ''] = line.split(/ +/);
    switch (instruction) {
      case '.dir':
        dir = `${path}/`;
        break;
      case '.lab':
        lab = path;
        break;
      case '.core':
        raft = 'reference';
        break;
      case '.link':
        files.set(path, argument);
        links.add(path);
        break;
      case '.rm':
        for (const file of files.keys()) if (`${file}/`.startsWith(`${path}/`)) files.delete(file);
        break;
      case '.crlf':
        edit(path, (text) => text.replaceAll('\n', '\r\n'));
        break;
      case '.bom':
        edit(path, (text) => `\xef\xbb\xbf${text}`);
        break;
      case '.grow':
        edit(path, (text) => `${text}// ${'x'.repeat(Number(argument))}\n`);
        break;
      case '.many':
        for (let i = 0; i < Number(argument); i++)
          files.set(path.replace(/%\d*d/, String(i)), 'package raft\n');
        break;
      // A page has no setting for the year or the Go release.
      case '.profile':
      case '.go':
        return undefined;
      default:
        assert.match(line, /^\.(with|build|fs|linux|env)\b/, `${name} has an unknown instruction`);
    }
  }
  // A page sees nothing around the chosen folder.
  if (![...files.keys()].every((path) => path.startsWith(dir))) return undefined;

  // The pages take a folder with raft.go for the package itself, and keep its name.
  const top = files.has(`${dir}raft.go`) ? '' : 'lab/';
  const members = [...files].map(([path, body]) => ({
    name: fromLatin1(top + path.slice(dir.length)),
    body: Buffer.from(body, 'latin1'),
    isLink: links.has(path),
  }));
  const isRefused = /^[a-z ]+\n/.test(want!);
  return {
    members,
    lab,
    raft,
    isBuilt: /^\.build$/m.test(comment),
    want: isRefused ? fromLatin1(want!) : '',
  };
}

/** Returns the grader's error as TestFolders formats it, or ''. */
function findError(files: Files, { lab, raft, isBuilt }: FolderCase): string {
  const response = (isBuilt ? api.check : api.plan)(JSON.stringify(files), lab, raft);
  const { kind, error } = (
    typeof response === 'string' ? JSON.parse(response) : {}
  ) as Partial<ErrorResponse>;
  return error ? `${kind}\n${error}\n` : '';
}

/** These folders have no Go file, which a page reports before it downloads the grader. */
const WITHOUT_CODE = ['usage_empty', 'link_folder'];
/** These folders exceed what an editor stores. */
const TOO_MUCH_FOR_EDITOR: Record<string, FolderErrorCode> = {
  too_many_files: 'too-many',
  too_much_source: 'too-large',
};
/** The texts of these errors depend on the Go release, or differ between the compiler and the page's type checker. */
const OTHER_WORDING = ['go_line_newer', 'compile_generics_115', 'compile_root'];

const kindAndLines = (error: string): string => error.match(/^\w+$|^\S+?:\d+/gm)?.join() ?? '';

for (const file of readdirSync(FOLDERS).filter((name) => name.endsWith('.txtar'))) {
  const folder = readFolderCase(file);
  if (!folder) continue;

  const name = file.replace('.txtar', '');
  const { members, lab, raft, want } = folder;
  const comparable = OTHER_WORDING.includes(name) ? kindAndLines : (error: string) => error;

  /** `code` is the FolderError that a page reports instead of the grader's error. */
  const assertOutcome = (opening: Promise<Files>, code: FolderErrorCode | undefined): Promise<void> =>
    code
      ? assert.rejects(opening, { code })
      : opening.then(
          (files) => assert.equal(comparable(findError(files, folder)), comparable(want)),
          (e: unknown) => {
            assert.ok(e instanceof NotTextError, String(e));
            const parts = e.problems.flatMap(({ file, reason, advice }) => [file!, reason.en, advice!.en]);
            for (const part of parts) assert.ok(want.includes(part), `${part} is not in ${want}`);
          },
        );

  test(`the pages ${want ? 'refuse' : 'accept'} the folder ${name}, as grade does`, async () => {
    const zip = zipOf(members);
    const code = WITHOUT_CODE.includes(name) ? 'no-go' : undefined;
    await assertOutcome(openCheckout(zip), code);
    await assertOutcome(openCheckout(await tarGzOf(members)), code);
    // The problem is in a text file, which an editor imports. It has its own test below.
    if (name === 'link_package') return;
    await assertOutcome(
      openInEditor(zip, lab, raft).then(({ files }) => files),
      TOO_MUCH_FOR_EDITOR[name] ?? code,
    );
  });
}

// Files that aren't text

const LAB = readFolderCase('ok_lab.txtar')!.members;
const withFiles = (files: Record<string, string | Buffer>): Member[] => [
  ...LAB,
  ...Object.entries(files).map(([name, body]) => ({ name: `lab/${name}`, body: Buffer.from(body) })),
];

test('an editor refuses a compiled file that isn’t UTF-8 in the terminal’s words', async () => {
  const zip = zipOf(readFolderCase('not_utf8.txtar')!.members);
  const error = await openInEditor(zip).catch((e: unknown) => e);
  assert.equal(
    describeImportError(error, 'en'),
    'Nothing was imported, because of raft/bad.go:3: the file is not encoded as UTF-8. ' +
      'Save it as UTF-8 in your editor, or convert it, for example with: iconv -f gbk -t utf-8 bad.go',
  );
  assert.equal(
    describeImportError(error, 'zh'),
    '没有导入任何文件。问题出在 raft/bad.go:3: 文件不是 UTF-8 编码。请在编辑器里另存为 UTF-8，或转换编码，例如：iconv -f gbk -t utf-8 bad.go',
  );
});

test('an editor leaves out the other files that aren’t UTF-8, and names them', async () => {
  const { files, leftOut } = await openInEditor(
    zipOf(readFolderCase('ok_not_compiled_not_utf8.txtar')!.members),
  );
  assert.deepEqual(leftOut, ['notes.txt', 'raft/own_test.go', 'raft/old.go', 'kv/server.go']);
  assert.deepEqual(files, fromZip(zipOf(LAB)));
});

test('an editor leaves out a link to an imported package, and the code still doesn’t build', async () => {
  const { files, leftOut } = await openInEditor(zipOf(readFolderCase('link_package.txtar')!.members));
  assert.deepEqual(leftOut, ['utils']);
  assert.match(check(files).error!, /there is no folder utils/);
});

test('an editor stores text unchanged, except for the byte order mark of code', async () => {
  const code = 'package raft\r\n\r\nvar name = "data.csv" // \uFFFD\r\n';
  const { files } = await openInEditor(
    zipOf(withFiles({ 'raft/a.go': `\uFEFF${code}`, 'raft/data.csv': '\uFEFFa' })),
  );
  const exported = fromZip(toZip(files));
  assert.deepEqual([exported['raft/a.go'], exported['raft/data.csv']], [code, '\uFEFFa']);
});

test('the checkout page passes every byte of a data file to the compiler', async () => {
  const data = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
  const code = 'package raft\n\nimport _ "embed"\n\n//go:embed table.bin\nvar table string\n';
  const files = await openCheckout(zipOf(withFiles({ 'raft/table.go': code, 'raft/table.bin': data })));

  const plan = api.plan(JSON.stringify(files));
  assert.ok(typeof plan !== 'string', String(plan));
  const sources = plan.commands.flatMap((command) => Object.values(command.files));
  const [literal = ''] = /var table string.*/.exec(Buffer.concat(sources).toString()) ?? [];
  assert.match(literal, /"\\x00\\x01.*~\\x7f\\x80.*\\xfe\\xff"/);
});

test('a chosen folder yields the same files as its archive', async () => {
  const members = withFiles({ 'raft/bad.go': GBK_COMMENT });
  const files = members.map(({ name, body }) =>
    Object.assign(new File([new Uint8Array(body)], name), { webkitRelativePath: name }),
  );
  assert.deepEqual(
    await readCheckout({ kind: 'list', name: 'lab', files }),
    await openCheckout(zipOf(members)),
  );
});

test('a text that resembles the notation for other files keeps its contents', () => {
  for (const text of ['\0link', 'é\0bytes']) {
    const contents = toContents(Buffer.from(text));
    assert.deepEqual([isText(contents), toShownText(contents)], [false, text]);
  }
});

// Zips from other tools

test('names may have backslashes, and need not be marked as UTF-8', async () => {
  const files = { 'go.mod': 'module x\n', 'raft/日志.go': 'package raft\n' };
  for (const separator of ['/', '\\']) {
    const zip = zipOf(
      Object.entries(files).map(([name, text]) => ({
        name: `实验/${name}`.replaceAll('/', separator),
        body: Buffer.from(text),
      })),
    );
    // macOS doesn't set the flag for UTF-8.
    for (let at = zip.indexOf('PK\x01\x02'); at >= 0; at = zip.indexOf('PK\x01\x02', at + 1)) zip[at + 9] = 0;
    assert.deepEqual(fromZip(zip), files);
    assert.deepEqual(await openCheckout(zip), files);
  }
});

test('a folder in GBK has one name, even if its bytes happen to be UTF-8', () => {
  const members = ['XX/go.mod', 'XX/raft/raft.go', 'XX/YYYY.md'].map((name) => ({
    name,
    body: Buffer.from(''),
  }));
  // These are 选 and 报告. The names aren't part of a checksum.
  const zip = zipOf(members)
    .toString('latin1')
    .replaceAll('XX/', '\xd1\xa1/')
    .replaceAll('YYYY', '\xb1\xa8\xb8\xe6');
  assert.deepEqual(Object.keys(fromZip(Buffer.from(zip, 'latin1'))), [
    'go.mod',
    'raft/raft.go',
    '\xb1\xa8\xb8\xe6.md',
  ]);
});

test('a folder may be marked only by its MS-DOS attribute', () => {
  const zip = zipSync({ raft: [new Uint8Array(), { os: 0, attrs: 0x10 }], 'raft/raft.go': new Uint8Array() });
  assert.deepEqual(fromZip(zip), { 'raft/raft.go': '' });
});

/** A zip with Zip64 records and the one file a.go, as "zip -X -fz" writes it. */
const ZIP64 = Buffer.from(
  'UEsDBC0AAAAAAEoRKl7FQjLJ//////////8EABQAYS5nbwEAEAAKAAAAAAAAAAoAAAAAAAAAcGFja2FnZSBhClBLAQIeAy0A' +
    'AAAAAEoRKl7FQjLJCgAAAP////8EAAwAAAAAAAEAAACkgQAAAABhLmdvAQAIAAoAAAAAAAAAUEsGBiwAAAAAAAAAHgMtAAAA' +
    'AAAAAAAAAQAAAAAAAAABAAAAAAAAAD4AAAAAAAAAQAAAAAAAAABQSwYHAAAAAH4AAAAAAAAAAQAAAFBLBQYAAAAAAQABAD4A' +
    'AAD/////AAA=',
  'base64',
);

test('a zip may have Zip64 records', () => {
  assert.deepEqual(fromZip(ZIP64), { 'a.go': 'package a\n' });
});

test('a zip with any damaged byte is refused with a reason, or keeps its contents', () => {
  for (let at = 0; at < ZIP64.length; at++) {
    let files: Files;
    try {
      files = fromZip(change(Buffer.from(ZIP64), at, 0xff));
    } catch (e) {
      assert.ok(e instanceof ArchiveError || e instanceof FolderError, `byte ${at}: ${e}`);
      continue;
    }
    assert.deepEqual(Object.values(files), ['package a\n'], `byte ${at}`);
  }
});
