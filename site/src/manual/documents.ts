// Lists the Markdown files that the website publishes under /manual/, and translates the links between them. The files
// are written for GitHub, so their links are relative paths in the repository. This code runs when the site is built.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import type { Lang } from '../base/lang.ts';
import { repositoryFileUrl } from '../base/project.ts';

const root = new URL('../../../', import.meta.url);
const PICTURES = 'docs/students/pictures/';

export const readRepositoryFile = (path: string): string => readFileSync(new URL(path, root), 'utf8');
export const hasRepositoryFile = (path: string): boolean => existsSync(new URL(path, root));

/** A guide or a handout. Its name is part of its URL. The Chinese file may not exist. */
export interface Document {
  name: string;
  files: Record<Lang, string>;
}

const guidesIn = (folder: string): Document[] =>
  readdirSync(new URL(folder, root))
    .flatMap((file) => /^([\w-]+)\.md$/.exec(file)?.[1] ?? [])
    .map((name) => ({ name, files: { en: `${folder}${name}.md`, zh: `${folder}${name}.zh.md` } }));
const handouts = readdirSync(new URL('labs/', root))
  .map((name) => ({ name, files: { en: `labs/${name}/handout/en.md`, zh: `labs/${name}/handout/zh.md` } }))
  .filter(({ files }) => hasRepositoryFile(files.en));

export const DOCUMENTS: Document[] = [
  ...guidesIn('docs/students/'),
  ...guidesIn('docs/instructors/'),
  ...handouts,
];

/** The place of a link: the Markdown file that contains it, the language of the page, and the website's base path. */
interface LinkOrigin {
  file: string;
  lang: Lang;
  base: string;
}

/** Returns the website's URL for a link in a Markdown file. Unpublished files are linked in the repository. */
export function resolveLink(link: string, { file, lang, base }: LinkOrigin): string {
  if (URL.canParse(link)) return link;

  const [relative, fragment] = link.split('#');
  const hash = fragment ? `#${fragment}` : '';
  const path = relative ? posix.join(posix.dirname(file), relative) : file;
  if (path.startsWith(PICTURES)) return `${base}manual/pictures/${posix.basename(path)}`;

  const target = DOCUMENTS.find(({ files }) => files.en === path || files.zh === path);
  if (!target) return repositoryFileUrl(path) + hash;

  // A Chinese reader stays on the Chinese pages, unless the link names an English heading that a translation lacks.
  const needsEnglish = hash !== '' && hasRepositoryFile(target.files.zh);
  const isChinese = path === target.files.zh || (lang === 'zh' && !needsEnglish);
  return `${base}${isChinese ? 'zh/' : ''}manual/${target.name}/${hash}`;
}

/** Resolves the targets of all links and pictures in a Markdown text. Code, such as `handlers[i](args)`, is skipped. */
export function resolveLinks(markdown: string, origin: LinkOrigin): string {
  const codeOrLink = /^```[\s\S]*?^```|(?<=\n\n)(?: {4}.*\n)+|`[^`\n]+`|\]\(([^)\s]+)\)/gm;
  return markdown.replace(codeOrLink, (text, link?: string) =>
    link ? `](${resolveLink(link, origin)})` : text,
  );
}
