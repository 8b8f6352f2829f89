// An Astro integration that changes Starlight's search where Starlight has no option. The patches depend on its source
// code, so the build fails if one of them no longer applies after an upgrade.

/** Each patch edits the module whose ID contains `module`, and whose code contains `needs`. */
const PATCHES = [
  // src/base/searchDownloads.ts needs Pagefind's option noWorker.
  {
    module: 'virtual:starlight/pagefind-config',
    needs: 'pagefindUserConfig',
    edit: (code) => `${code}; pagefindUserConfig.noWorker = true;`,
  },
  // Load the search's interface when its dialog opens, instead of on every page.
  {
    module: '/Search.astro?astro&type=script',
    needs: 'onIdle(',
    edit: (code) =>
      `import { whenSearchOpens } from '/src/base/whenSearchOpens.ts';${code.replace('onIdle(', 'whenSearchOpens(')}`,
  },
];

export default function patchSearch() {
  const name = 'raftlab-patch-search';
  const unapplied = new Set(PATCHES);

  function transform(code, id) {
    const patch = PATCHES.find(({ module, needs }) => id.includes(module) && code.includes(needs));
    if (!patch) return null;
    unapplied.delete(patch);
    return patch.edit(code);
  }

  return {
    name,
    hooks: {
      'astro:config:setup': ({ updateConfig }) => {
        updateConfig({ vite: { plugins: [{ name, transform }] } });
      },
      'astro:build:done': () => {
        const [patch] = unapplied;
        if (patch)
          throw new Error(
            `Starlight has no module ${patch.module} with "${patch.needs}". Update scripts/patch-search.mjs.`,
          );
      },
    },
  };
}
