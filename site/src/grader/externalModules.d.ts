// Type declarations for two JavaScript modules that live next to their Go packages, outside site/. engine_js.mjs runs
// a learner's WebAssembly program for the grader. toolchain.mjs runs Go's compiler and linker.
declare module '*/engine_js.mjs' {
  export function engine(): {
    imports: WebAssembly.ModuleImports;
    modules: Map<string, WebAssembly.Module>;
    bind(instance: WebAssembly.Instance): void;
  };
}
declare module '*/toolchain.mjs' {
  import type { BuildCommand, Manifest } from './api.ts';
  export class ToolError extends Error {
    readonly tool: string;
    readonly code: number;
    readonly output: string;
  }
  export class Toolchain {
    constructor(
      manifest: Manifest,
      tool: (name: string) => WebAssembly.Module,
      pack: (name: string) => Uint8Array | undefined,
    );
    needs(commands: BuildCommand[]): Set<string>;
    build(
      commands: BuildCommand[],
      progress?: (done: number, total: number) => void,
    ): Uint8Array<ArrayBuffer>;
  }
}
