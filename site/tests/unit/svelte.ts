// Importing this module lets a test import .svelte and .svelte.ts files in Node.js, compiled for server-side
// rendering. Load those files with a dynamic import(), so that this hook is registered first.
import { readFileSync } from 'node:fs';
import { registerHooks, stripTypeScriptTypes } from 'node:module';
import { fileURLToPath } from 'node:url';
import { compile, compileModule } from 'svelte/compiler';

registerHooks({
  load(url, context, next) {
    if (url.endsWith('.svelte.ts')) {
      const code = stripTypeScriptTypes(readFileSync(new URL(url), 'utf8'));
      const { js } = compileModule(code, { generate: 'server' });
      return { format: 'module', source: js.code, shortCircuit: true };
    }

    if (!url.endsWith('.svelte')) return next(url, context);
    const filename = fileURLToPath(url);
    const { js } = compile(readFileSync(filename, 'utf8'), { filename, generate: 'server', css: 'external' });
    return { format: 'module', source: js.code, shortCircuit: true };
  },
});
