// Reads the zips that the website saves.
import { readRealCluster } from '../scripts/real-cluster.ts';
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

/** Returns an earlier release's folder as it opens after a download, which replaces the stubs of labrpc and others. */
export const withNewStubs = (files: Files): Files => ({
  ...files,
  ...filterFiles(realCluster().stubs, (path) => path in files),
});
