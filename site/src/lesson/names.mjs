// Lists the lessons' folders. It reads the file system, so it runs only in Node.

import { existsSync, readdirSync } from 'node:fs';

const folder = new URL('../../../labs/lessons/', import.meta.url);

/** Returns the sorted names of the folders in labs/lessons that contain a complete lesson. */
export function lessonNames() {
  return readdirSync(folder, { withFileTypes: true })
    .filter(
      (d) =>
        d.isDirectory() &&
        ['en.md', 'zh.md', 'lesson.json'].every((f) => existsSync(new URL(`${d.name}/${f}`, folder))),
    )
    .map((d) => d.name)
    .sort();
}
