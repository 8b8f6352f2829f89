// This module builds a learner's program in the browser, with Go's compiler and linker compiled to WebAssembly. The Go
// package grader/build plans the commands. This module runs them in memory and caches their outputs. A pack is a
// downloaded file of concatenated package archives, and the manifest locates each archive in its pack.
import { run } from './wasi.mjs';

/**
 * Thrown when the compiler or the linker fails. `code` is its exit code, and `output` is the text that it printed.
 */
export class ToolError extends Error {
  constructor(tool, code, output) {
    super(`${tool} ended with code ${code}`);
    this.tool = tool;
    this.code = code;
    this.output = output;
  }
}

/**
 * @typedef {{tool: string, args: string[], files: Record<string, Uint8Array>, imports: string[], package: string, out: string, key: string}} Command
 * @typedef {{go: string, key: string, files: Record<string, {parts: string[], bytes: number}>, export: Record<string, {file: string, at: number, size: number}>, objects: Record<string, {file: string, at: number, size: number}>, kit: Record<string, {file: string, at: number, size: number}>}} Manifest
 */

export class Toolchain {
  /**
   * @param {Manifest} manifest
   * @param {(tool: string) => WebAssembly.Module} tool returns the module of "compile" or "link"
   * @param {(pack: string) => Uint8Array | undefined} pack returns a pack, or undefined if it isn't downloaded
   */
  constructor(manifest, tool, pack) {
    this.manifest = manifest;
    this.tool = tool;
    this.pack = pack;
    /** The precompiled archives of labs/kit, by the key of the command that would compile them. */
    this.kit = new Map();
    /** The outputs of the last two builds by command key, newest first. Each cached build takes megabytes. */
    this.recentBuilds = [new Map(), new Map()];

    const kit = pack('kit');
    for (const [key, { at, size }] of Object.entries(kit ? manifest.kit : {})) {
      this.kit.set(key, kit.subarray(at, at + size));
    }
  }

  /** Returns the names of the packs needed to link a build. Only rarely used packages need the pack "more". */
  needs(commands) {
    const packs = new Set();
    for (const imp of commands.at(-1).imports) {
      const place = this.manifest.objects[imp];
      if (place) packs.add(place.file);
    }
    return packs;
  }

  /**
   * Runs the commands in order, skipping those whose output is cached. The last command is the linker's.
   * @param {Command[]} commands
   * @param {(done: number, total: number) => void} [progress]
   * @returns {Uint8Array} the module
   */
  build(commands, progress) {
    const archives = new Map();
    const outputs = new Map();
    let out;
    commands.forEach((c, i) => {
      progress?.(i, commands.length);
      const cached = this.kit.get(c.key) ?? this.recentBuilds[0].get(c.key) ?? this.recentBuilds[1].get(c.key);
      out = cached ?? this.run(c, archives);
      outputs.set(c.key, out);
      archives.set(c.package, out);
    });

    // If this build only repeats the latest one, leave the cache alone, so that it keeps two different builds.
    if (!this.recentBuilds[0].has(commands.at(-1).key)) this.recentBuilds = [outputs, this.recentBuilds[0]];
    return out;
  }

  /**
   * Runs one command and returns its output file. `archives` maps import paths to the outputs of earlier commands.
   */
  run(command, archives) {
    const files = new Map(Object.entries(command.files));
    const link = command.tool === 'link';
    const add = (imp, place) => {
      const pack = this.pack(place.file);
      if (!pack) throw new Error(`package ${imp} needs the pack ${place.file}, which is not loaded`);
      files.set(`/pkg/${imp}.a`, pack.subarray(place.at, place.at + place.size));
    };

    for (const imp of command.imports) {
      const archive = archives.get(imp);
      if (archive) files.set(`/pkg/${imp}.a`, archive);
      else if (!link && this.manifest.export[imp]) add(imp, this.manifest.export[imp]);
    }

    if (link) {
      // The linker also needs the dependencies of standard packages, so give it every downloaded archive.
      let list = new TextDecoder().decode(files.get('/importcfg'));
      for (const [imp, place] of Object.entries(this.manifest.objects)) {
        if (!this.pack(place.file)) continue;
        add(imp, place);
        if (!list.includes(`packagefile ${imp}=`)) list += `packagefile ${imp}=/pkg/${imp}.a\n`;
      }
      files.set('/importcfg', new TextEncoder().encode(list));
    }

    const r = run(this.tool(command.tool), {
      args: [command.tool, ...command.args], files,
      // The tools exit too soon for garbage collection to pay off, so it runs only near the memory limit.
      env: { PWD: '/', TMPDIR: '/tmp', GOGC: 'off', GOMEMLIMIT: '1500MiB', GOROOT: '' },
    });
    const out = r.file(command.out);
    if (r.code !== 0 || !out) throw new ToolError(command.tool, r.code, r.output);
    return out;
  }
}
