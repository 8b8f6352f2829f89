// Encodes the learner's code as a URL fragment, for the "Share your Raft" link after the last exercise. The link
// contains only the files that differ from the skeleton (the starter files).
import { decodeCodeLink, encodeCodeLink } from '../cluster/share.ts';
import type { Files } from '../grader/api.ts';
import { FolderError, validateFolder } from '../workbench/folder.ts';

/** The maximum amount of code in a link. A finished Raft is about 17 KB in 650 lines. */
export const LINK_LIMIT = { kb: 200, lines: 5000 };

function fitsInLink(files: Files): boolean {
  const code = Object.values(files).join('\n');
  return new Blob([code]).size <= LINK_LIMIT.kb * 1000 && code.split('\n').length <= LINK_LIMIT.lines;
}

/** Returns the fragment for a folder, or null if the folder doesn't fit into a link. */
export async function encodeFolderLink(skeleton: Files, folder: Files): Promise<string | null> {
  const files = Object.fromEntries(Object.entries(folder).filter(([name, text]) => skeleton[name] !== text));
  return fitsInLink(files) ? encodeCodeLink(files) : null;
}

/**
 * Returns the folder that a URL fragment encodes, or null if the fragment contains no code. Throws if the code is
 * damaged or too large.
 */
export async function decodeFolderLink(skeleton: Files, fragment: string): Promise<Files | null> {
  const files = await decodeCodeLink(fragment);
  if (!files) return null;

  // Normalize line endings now. Otherwise the editor would do it, and that would count as an edit by the learner.
  for (const [name, text] of Object.entries(files)) files[name] = text.replace(/\r\n?/g, '\n');
  if (!fitsInLink(files)) throw new FolderError('too-large');
  return validateFolder({ ...skeleton, ...files });
}
