// Reads the zips that the website saves.
import { readRealCluster } from '../scripts/real-cluster.ts';
import { readSkeleton } from '../src/code/handoutLoader.ts';
import type { Files } from '../src/grader/api.ts';
import { filterFiles } from '../src/storage/files.ts';
import { type RealCluster, withoutCluster } from '../src/storage/realCluster.ts';
import { fromZip } from '../src/workbench/folder.ts';

let cached: RealCluster | undefined;

export function realCluster(): RealCluster {
  cached ??= JSON.parse(readRealCluster()) as RealCluster;
  return cached;
}

/** Returns the files of a zip as the website opens it, without the program for "go run .". */
export const openDownload = (zip: Uint8Array): Files => withoutCluster(fromZip(zip), realCluster());

/**
 * Returns an earlier release's folder as it opens after a download. The download replaces the stubs of labrpc and
 * others, and its go.mod names today's Go.
 */
export function asDownloaded(files: Files): Files {
  const replaced = { ...realCluster().stubs, 'go.mod': readSkeleton('raft')['go.mod']! };
  return { ...files, ...filterFiles(replaced, (path) => path in files) };
}
