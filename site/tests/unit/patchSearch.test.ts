// Checks that an upgrade of Starlight can't silently drop our changes to its search.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import patchSearch from '../../scripts/patch-search.mjs';

interface Config {
  vite: { plugins: [{ transform(code: string, id: string): unknown }] };
}

/** Runs the integration's hooks as in a build in which the search has the given component and script. */
function build(component: string, script: string): void {
  const { hooks } = patchSearch();
  hooks['astro:config:setup']({
    updateConfig({ vite }: Config) {
      const [{ transform }] = vite.plugins;
      transform('export const pagefindUserConfig = {}', 'virtual:starlight/pagefind-config');
      transform(script, `/${component}?astro&type=script`);
    },
  });
  hooks['astro:build:done']();
}

test('the build fails if the search’s script has changed or moved', () => {
  build('Search.astro', 'onIdle(load)');
  assert.throws(() => build('Search.astro', 'later(load)'), /no module .*onIdle/);
  assert.throws(() => build('Finder.astro', 'onIdle(load)'), /no module .*Search/);
});
