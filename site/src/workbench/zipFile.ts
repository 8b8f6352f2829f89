// Saves a learner's folder as a zip, and opens one. A zip has the program for "go run .", which is loaded only here.
import { download } from '../base/download.ts';
import type { Files } from '../grader/api.ts';
import { withTodaysGo } from '../storage/goMod.stored.ts';
import { type RealCluster, withCluster, withoutCluster } from '../storage/realCluster.ts';
import { checkArchiveSize } from './archiveRules.ts';
import { fromZip, toZip } from './folder.ts';

/** Returns undefined if the download fails, because a learner must be able to save and open their code even then. */
async function loadCluster(): Promise<RealCluster | undefined> {
  try {
    return (await import('virtual:real-cluster')).default;
  } catch {
    return undefined;
  }
}

/** Makes the browser save the folder. Returns false if the zip lacks the program, although the folder could use it. */
export async function saveZip(name: string, files: Files): Promise<boolean> {
  const cluster = await loadCluster();
  const runnable = cluster && withCluster(files, cluster);
  download(name, toZip(withTodaysGo(runnable ?? files)), 'application/zip');
  return runnable !== undefined;
}

/** Returns the folder in a zip, or throws, as fromZip does. Pass the files through keepText before you store them. */
export async function openZip(zip: File): Promise<Files> {
  checkArchiveSize(zip);
  const files = fromZip(new Uint8Array(await zip.arrayBuffer()));
  const cluster = await loadCluster();
  return cluster ? withoutCluster(files, cluster) : files;
}
