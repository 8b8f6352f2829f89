// A Vite plugin that keeps the CSS of Svelte components that only the browser renders.
//
// Astro collects a page's CSS from the server build, which renders the static HTML. In that build, a component's state
// never changes, so the bundler removes a component inside `{#if open}` as dead code if `open` starts as false. Svelte's
// plugin marks the component's CSS with `cssScopeTo`, which tells Vite to remove the CSS together with the component.
// The browser would then show the component without styles. tests/browser/styles.test.ts checks the result.

/** @returns {import('vite').Plugin} */
export default function keepStyles() {
  return {
    name: 'keep-styles',
    apply: 'build',
    transform: {
      filter: { id: /\.svelte\?.*type=style/ },
      handler(_, id) {
        delete this.getModuleInfo(id)?.meta.vite?.cssScopeTo;
      },
    },
  };
}
