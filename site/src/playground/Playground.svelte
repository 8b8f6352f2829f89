<script lang="ts">
  // The playground: makes clusters, takes share links in and gives them out.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { NoWasmError } from '../cluster/api.ts';
  import { actorOf, LiveSession, runActions } from '../cluster/live.ts';
  import { decodeLink, ENGINE, encodeLink, LinkError } from '../cluster/share.ts';
  import { fetchRun, fromText, keepRun, SCRIPT_TYPE, shortId, toText } from '../cluster/short.ts';
  import Bench from './Bench.svelte';
  import { benchMessages } from './messages.ts';
  import type { Prepared } from './scenarios.ts';

  interface Props {
    lang: Lang;
    scenarios: Prepared[];
  }
  let { lang, scenarios }: Props = $props();
  const m = $derived(benchMessages(lang));
  /** ns before its first action at which a scenario is shown. */
  const LEAD = 3e8;

  let session = $state.raw<LiveSession | null>(null);
  let notice = $state('');
  let short = $state('');
  let servers = $state(5);
  let clients = $state(1);
  let seed = $state(1);
  let failure = $state('');
  let runs = $state(true);
  /** Where the player begins, ns; the present if undefined. */
  let begin = $state<number | undefined>(undefined);
  let scenario = $state(-1);

  async function open(script: string, actions: Prepared['actions'] = []): Promise<boolean> {
    try {
      const fresh = await LiveSession.create(script);
      await runActions(actorOf(fresh), actions);
      // A scenario has happened already. It is shown from just before its first action.
      const first = fresh.actions[0]?.at ?? 0;
      begin = actions.length > 0 ? Math.max(0, first - LEAD) : undefined;
      if (actions.length > 0) fresh.seal();
      session?.close();
      session = fresh;
      failure = '';
      return true;
    } catch (e) {
      failure = e instanceof NoWasmError ? m.noWasm : m.failed(e instanceof Error ? e.message : String(e));
      return false;
    }
  }

  async function choose(i: number): Promise<void> {
    const s = scenarios[i];
    if (!s) return fresh();
    notice = short = '';
    runs = true;
    if (location.hash) history.replaceState(null, '', location.pathname);
    scenario = i;
    await open(s.script, s.actions);
  }

  async function fresh(): Promise<void> {
    notice = short = '';
    runs = true;
    scenario = -1;
    if (location.hash) history.replaceState(null, '', location.pathname);
    await open(
      `raftlab-cluster 1\nkind raft\nfromZero\nservers ${servers}\nclients ${clients}\nseed ${Math.max(0, Math.floor(seed || 0))}\n`,
    );
  }

  async function share(): Promise<void> {
    if (!session) return;
    const shared = { engine: ENGINE, ...(await session.identity()) };
    // The address bar has the link that carries the run and never ends.
    history.replaceState(null, '', `#${await encodeLink(shared)}`);
    const kept = await keepRun(SCRIPT_TYPE, toText(shared));
    let copied = true;
    try {
      await navigator.clipboard.writeText(kept?.link ?? location.href);
    } catch {
      copied = false; // the browser does not give pages the clipboard
    }
    short = kept?.link ?? '';
    if (kept) notice = m.sharedShort(copied, kept.until);
    else notice = copied ? m.shared : m.sharedBar;
  }

  /** Opens the run of the address, if it has one. */
  async function fromLink(): Promise<boolean> {
    try {
      const fragment = location.hash.slice(1);
      const id = shortId(fragment);
      const shared =
        id === null
          ? await decodeLink(fragment)
          : fromText(new TextDecoder().decode((await fetchRun(id)).bytes));
      if (!shared) return false;
      runs = false;
      short = '';
      if (!(await open(shared.script))) throw new LinkError('broken');
      const { hash } = await session!.identity();
      const head = session!.head;
      [servers, clients, seed] = [head.servers, head.clients, Number(head.seed)];
      notice = hash.startsWith(shared.hash)
        ? shared.engine === ENGINE
          ? m.fromLink
          : m.differs
        : m.differsHash;
      return true;
    } catch (e) {
      if (!(e instanceof LinkError)) throw e;
      await fresh();
      notice = { newer: m.newerLink, gone: m.goneLink, offline: m.offlineLink, broken: m.brokenLink }[e.code];
      return true;
    }
  }

  onMount(() => {
    void (async () => {
      if (!(await fromLink())) await fresh();
    })();
    const onhash = () => void fromLink();
    addEventListener('hashchange', onhash);
    return () => {
      removeEventListener('hashchange', onhash);
      session?.close();
    };
  });
</script>

{#snippet more()}
  <form
    class="row"
    onsubmit={(e) => {
      e.preventDefault();
      void fresh();
    }}
  >
    <label>{m.servers} <input type="number" min="1" max="9" required bind:value={servers}></label>
    <label>{m.clients} <input type="number" min="0" max="3" required bind:value={clients}></label>
    <label>{m.seed} <input type="number" min="0" max="4294967295" required bind:value={seed}></label>
    <button>{m.newCluster}</button>
  </form>
{/snippet}

{#snippet before()}
  <label class="scenario">
    <span>{m.scenario}</span>
    <select
      aria-label={m.scenario}
      value={scenario}
      onchange={(e) => void choose(Number(e.currentTarget.value))}
    >
      <option value={-1}>{m.free}</option>
      {#each scenarios as s, i (s.title)}
        <option value={i}>{s.title}</option>
      {/each}
    </select>
  </label>
  <button type="button" onclick={share}>{m.share}</button>
{/snippet}

<div class="playground">
  {#if notice}
    <p class="notice" role="status">
      {notice}{#if short}
        {' '}<a class="short" href={short}>{short}</a>
      {/if}
      <button type="button" aria-label={m.close} onclick={() => (notice = short = '')}>✕</button>
    </p>
  {/if}
  {#if failure}
    <p class="notice" role="alert">{failure}</p>
  {:else if session}
    {#key session}
      <Bench {session} {lang} playing={runs} {begin} {before} {more} />
    {/key}
  {:else}
    <p class="opening">{m.opening}</p>
  {/if}
</div>

<style>
  .playground {
    display: grid;
    grid-template-rows: auto minmax(0, 1fr);
    block-size: 100%;
  }
  .playground > :global(.bench) {
    grid-row: 2;
  }
  .scenario {
    font-size: var(--s1);
    color: var(--quiet);
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem 0.8rem;
    align-items: center;
  }
  input {
    inline-size: 5.5rem;
    min-block-size: 36px;
    padding: 0.3rem;
    color: var(--ink);
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
  }
  .opening {
    grid-row: 2;
    margin: 0;
    padding: 2rem;
    display: grid;
    place-content: center;
    justify-items: center;
    text-align: center;
    font-size: var(--s4);
    background: var(--water);
  }
  @media (scripting: none) {
    .opening {
      display: none;
    }
  }
  .notice {
    margin: 0;
    padding: 0.5rem 1.25rem;
    background: var(--now-soft);
  }
  .notice button {
    padding: 0.2rem 0.6rem;
    background: none;
    border: 0;
    cursor: pointer;
  }
  .short {
    overflow-wrap: anywhere;
  }
  @container (max-width: 36rem) {
    .scenario span {
      display: none;
    }
    .scenario select {
      max-inline-size: 8rem;
    }
  }
</style>
