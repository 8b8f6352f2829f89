// scripts/large-files.ts defines these constants for each build. The paths are relative to the website's base.

/** The path of the index of the toolchain's files. */
declare const TOOLCHAIN_INDEX_PATH: string;
/** The cluster simulator. `bytes` is its size, and `packed` its size with gzip. */
declare const SIMULATOR_FILE: { path: string; bytes: number; packed: number };
