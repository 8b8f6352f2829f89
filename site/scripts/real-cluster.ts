// A Vite plugin for the module virtual:real-cluster, the program for "go run ." that a learner's download includes.
import { execFileSync } from 'node:child_process';
import type { Plugin } from 'vite';

const MODULE = 'virtual:real-cluster';
const PROGRAM = 'github.com/raftlab/raftlab/grader/internal/learn/realcluster/sitedata';

/** Returns a RealCluster as JSON. */
export const readRealCluster = (): string =>
  execFileSync('go', ['run', PROGRAM], { encoding: 'utf8', env: { ...process.env, GOTOOLCHAIN: 'local' } });

export default function realCluster(): Plugin {
  return {
    name: 'real-cluster',
    resolveId: (id) => (id === MODULE ? `\0${MODULE}` : undefined),
    load: (id) => (id === `\0${MODULE}` ? `export default ${readRealCluster()}` : undefined),
  };
}
