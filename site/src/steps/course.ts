// Converts the learner's finished Raft to the layout of MIT's course. cmd/grade/internal/steps/course.go does the same
// for the terminal, and lists the differences between the years.
import type { Files } from '../grader/api.ts';
import type { Course } from './exercises.ts';
import { dropUnusedImports, isRaftFile } from './source.ts';

/** Returns the learner's package raft as files of a checkout of the course. It omits the learner's tests. */
export function convertForCourse(course: Course, own: Files): Files {
  const files: Files = {};
  for (const [name, old] of Object.entries(own)) {
    if (!isRaftFile(name) || name.endsWith('_test.go')) continue;

    // Go accepts a byte order mark only at the start of a file, where the header goes.
    let code = old.replace(/^\ufeff/, '').replaceAll('\r\n', '\n');
    for (const [from, to] of course.replacements) code = code.replaceAll(from, to);
    if (name === 'raft/raft.go') code += course.added;
    files[name.replace('raft', course.folder)] = course.header + dropUnusedImports(old, code);
  }
  return files;
}
