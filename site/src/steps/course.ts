// Converts the learner's finished Raft to the layout of MIT's course. grader/internal/learn/steps/course.go does the
// same for the terminal, and lists the differences between the years.
import type { Files } from '../grader/api.ts';
import type { Course } from './exercises.ts';
import { dropUnusedImports, isRaftFile } from './source.ts';

/** Matches the names that the course's util.go declares. No other file of the course needs them. */
const DEBUG_NAMES = /\b(?:Debug|DPrintf)\b/;

/**
 * Returns the learner's package raft as files of a checkout of the course. It omits the learner's tests. If the learner
 * has their own Debug or DPrintf, an empty util.go replaces the course's, which declares both.
 */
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

  if (Object.values(files).some((code) => DEBUG_NAMES.test(code)))
    files[`${course.folder}/util.go`] ??= 'package raft\n';
  return files;
}
