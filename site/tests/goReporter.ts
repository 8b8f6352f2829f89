// A reporter for node:test that prints the events of `go test -json`, so that one summary can count the tests of both.
import { relative } from 'node:path';
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';

export interface GoEvent {
  Action: 'output' | 'pass' | 'fail' | 'skip';
  /** The file as `make check` passes it, the enclosing suites and the test's name, separated by slashes. */
  Test: string;
  Output?: string;
  /** The wall time in seconds. */
  Elapsed?: number;
}

const line = ({ Action, ...rest }: GoEvent): string =>
  `${JSON.stringify({ Action, Package: 'site', ...rest })}\n`;

const shortPath = (file = ''): string => relative(`${import.meta.dirname}/..`, file);

export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  /** The names of the current test and its parents. Node reports tests in order, even if they ran concurrently. */
  const names: string[] = [];
  /** Each file's prints. If a file fails outside its tests, for example in an import, only they contain the reason. */
  const printed = new Map<string, string>();

  for await (const { type, data } of events) {
    if (type === 'test:start') names[data.nesting] = data.name;
    if (type === 'test:stdout' || type === 'test:stderr' || type === 'test:diagnostic') {
      const file = shortPath(data.file);
      printed.set(file, `${printed.get(file) ?? ''}${data.message.trimEnd()}\n`);
    }
    if (type !== 'test:pass' && type !== 'test:fail') continue;

    const file = shortPath(data.file);
    const isFile = shortPath(data.name) === file;
    const Test = isFile ? file : [file, ...names.slice(0, data.nesting), data.name].join('/');
    const Elapsed = Math.round(data.details.duration_ms) / 1000;
    if (type === 'test:pass') {
      yield line({ Action: data.skip ? 'skip' : 'pass', Test, Elapsed });
      continue;
    }

    const { error } = data.details;
    const prints = isFile ? (printed.get(file) ?? '') : '';
    yield line({ Action: 'output', Test, Output: `${prints}${inspect(error.cause ?? error)}\n` });
    yield line({ Action: 'fail', Test, Elapsed });
  }
}
