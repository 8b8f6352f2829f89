// Reads the manual's topics from its index, docs/README.md, so that the website lists the pages in the same order.
// This code runs when the site is built.
import { posix } from 'node:path';
import { DOCUMENTS, type Document, readRepositoryFile } from './documents.ts';

/** A section of the index, with the names of the website's pages that it links to. */
interface Topic {
  heading: string;
  names: string[];
  isForInstructors: boolean;
}

/** Returns the published documents whose English file a section of the index links to. */
function documentsIn(section: string): Document[] {
  const paths = [...section.matchAll(/\]\(([^)#]+)/g)].map(([, link]) => posix.join('docs', link!));
  return paths.flatMap((path) => DOCUMENTS.find(({ files }) => files.en === path) ?? []);
}

/** Returns the topics of an index. A page belongs to the first section that links to it. */
export function topicsOf(index: string): Topic[] {
  const topics: Topic[] = [];
  const listed = new Set<Document>();
  for (const section of index.split(/^##+ /m).slice(1)) {
    const documents = [...new Set(documentsIn(section)).difference(listed)];
    // The website doesn't publish some sections' pages, such as the contributors'.
    if (documents.length === 0) continue;

    for (const document of documents) listed.add(document);
    topics.push({
      heading: section.slice(0, section.indexOf('\n')),
      names: documents.map(({ name }) => name),
      isForInstructors: documents.every(({ files }) => files.en.startsWith('docs/instructors/')),
    });
  }
  return topics;
}

export const TOPICS: Topic[] = topicsOf(readRepositoryFile('docs/README.md'));
