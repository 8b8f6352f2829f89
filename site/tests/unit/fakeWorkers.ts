// Importing this module replaces the browser's web workers and the toolchain's download with fakes, so that a test can
// use WorkerPool in Node.js. Load the pool with a dynamic import(), so that the hook is registered first.
//
// A fake program is the text of its only file. Its tests are the names in the selection, such as "^(a|b)$". The test
// "bad" fails, and all others pass.
import { registerHooks } from 'node:module';

const FAKE_DOWNLOADS = `
  export const loadEditorAssets = async () => ({ manifest: { go: '', objects: {} } });
  export const loadCompilerAssets = async () => ({ tools: {}, packs: {} });
  export const loadDocs = async () => '';
  export const loadGrader = async () => ({}), loadPack = undefined;
`;

registerHooks({
  load: (url, context, next) =>
    url.endsWith('/grader/load.ts')
      ? { format: 'module', source: FAKE_DOWNLOADS, shortCircuit: true }
      : next(url, context),
});

interface Request {
  id: number;
  op: string;
  name?: string;
  args?: [string | number];
  order?: string;
  commands?: [{ code: string }];
}

/** Installs the fakes, and returns the list in which they record their work, such as "build x" or "run x a". */
export function useFakeWorkers(): string[] {
  const log: string[] = [];

  class FakeWorker {
    onmessage!: (e: { data: unknown }) => void;
    private code = '';
    private tests: string[] = [];

    postMessage(request: Request): void {
      setTimeout(() => this.onmessage({ data: { id: request.id, answer: this.answer(request) } }));
    }

    terminate(): void {
      this.onmessage = () => undefined;
    }

    private answer({ op, name, args, order, commands }: Request): unknown {
      switch (name ?? op) {
        case 'plan':
          return { commands: [{ imports: [], code: JSON.parse(`${args![0]}`).code }] };
        case 'build':
          log.push(`build ${commands![0].code}`);
          return new Uint8Array();
        case 'open': {
          const { files, run } = JSON.parse(order!) as { files: { code: string }; run: string };
          this.code = files.code;
          this.tests = run.match(/\w+/g)!;
          const runs = this.tests.map((test) => ({ part: 'steps', test, seed: 1 }));
          return { opened: JSON.stringify({ runs }) };
        }
        case 'schedule':
          return JSON.stringify({ pending: [...this.tests.keys()], lastFailures: '' });
        case 'run': {
          const test = this.tests[Number(args![0])];
          log.push(`run ${this.code} ${test}`);
          return { outcome: JSON.stringify(test === 'bad' ? { failure: {} } : {}) };
        }
        case 'result':
          return JSON.stringify({
            parts: [],
            status: `${args![0]}`.includes('failure') ? 'failed' : 'passed',
          });
        case 'cause':
          return JSON.stringify({ property: `cause in ${this.code}` });
        default:
          return '{}';
      }
    }
  }

  Object.assign(globalThis, { Worker: FakeWorker });
  return log;
}
