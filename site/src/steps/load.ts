// Reads labs/steps while the site is built.
import { getEntry } from 'astro:content';
import type { Lang } from '../player/messages.ts';
import { type Path, readPath } from './steps.ts';

const files = import.meta.glob<string>('../../../labs/steps/**/*.{txt,md}', {
  eager: true,
  import: 'default',
  query: '?raw',
});

export async function loadPath(lang: Lang): Promise<Path> {
  const { skeleton } = (await getEntry('handout', `raft-${lang}`))!.data;
  const data = Object.entries(files).map(([name, text]) => [name.split('labs/steps/')[1]!, text]);
  return readPath(Object.fromEntries(data), skeleton, lang, process.env['SITE_SOLUTIONS'] !== 'no');
}
