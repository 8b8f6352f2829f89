<script lang="ts">
  // The playground (/playground/), where a visitor experiments freely with a simulated Raft cluster. This component
  // creates the cluster, and opens and creates share links. InteractivePlayer draws the cluster and provides the
  // controls.
  //
  // A run is stored as a script: the cluster's configuration and the timed actions, which replay deterministically. On
  // load, the playground opens the share link in the URL, or else the run that this tab saved (savedRun.ts), or else
  // the default cluster (scenarios.ts).
  import { onMount, tick, untrack } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import { announce } from '../base/announce.ts';
  import { copyText } from '../base/clipboard.ts';
  import { LoadError } from '../base/fetchFile.ts';
  import type { Lang } from '../base/lang.ts';
  import { NoWasmError } from '../cluster/api.ts';
  import { asActionTarget, LiveSession, type Playhead, runActions } from '../cluster/session.ts';
  import { decodeLink, ENGINE_VERSION, encodeLink, LinkError } from '../cluster/share.ts';
  import { fetchRun, parseRun, SCRIPT_TYPE, serializeRun, shortId, uploadRun } from '../cluster/short.ts';
  import InteractivePlayer from '../interactive/InteractivePlayer.svelte';
  import { interactiveMessages } from '../interactive/messages.ts';
  import { nodeName } from '../player/describe.ts';
  import { findHint } from './hints.ts';
  import { playgroundMessages } from './messages.ts';
  import { loadRun, type SavedRun, saveRun } from './savedRun.ts';
  import { emptyClusterScript, INITIAL_SCRIPT, type PresetScenario } from './scenarios.ts';

  interface Props {
    lang: Lang;
    /** The presets that the "Scenario" list offers. */
    scenarios: PresetScenario[];
  }
  let { lang, scenarios }: Props = $props();
  const m = $derived(playgroundMessages(lang));
  /** Playback of a preset scenario starts this long before the scenario's first action. */
  const LEAD_IN_NS = 3e8;
  /** A saved run ends at most this long after its last action, because replaying hours of heartbeats is slow. */
  const MAX_IDLE_NS = 60e9;

  let session = $state.raw<LiveSession | null>(null);
  /** The message about the whole run, such as its share link, that is shown above the player, or ''. */
  let notice = $state('');
  let shortUrl = $state('');
  // `servers`, `clients` and `seed` are the inputs of the "New cluster" form.
  let servers = $state(5);
  let clients = $state(1);
  let seed = $state(1);
  let errorText = $state('');
  /** Whether `errorText` is about a download. The link or the saved run must then stay, so that a reload opens it. */
  let downloadFailed = false;
  let playing = $state(false);
  /** The initial playhead, or undefined for the session's current time. */
  let start = $state.raw<Playhead>();
  /** The index of the chosen preset in `scenarios`, or -1 for free play. */
  let scenario = $state(-1);
  /** The playhead, which is the virtual time on display, in nanoseconds. */
  let time = $state(0);
  /** The number of records up to the playhead. */
  let at = $state(0);
  /** The last run with actions of the visitor that a scenario or a new cluster replaced. Undo returns to it. */
  let replacedRun = $state.raw<SavedRun>();
  /** The runs that Undo has left, in that order. Their sessions stay open, because only they can redo their actions. */
  let undoneRuns = $state.raw<{ session: LiveSession; playhead: Playhead; scenario: number }[]>([]);
  const isUndone = (s: LiveSession | null): boolean => undoneRuns.some((run) => run.session === s);
  let root: HTMLElement;
  /** Whether the default cluster is open and the visitor has not acted on it yet. The first hint then shows. */
  let untouched = $state(false);

  let player = $state<InteractivePlayer>();

  /** The hint for the state at the playhead, or ''. A preset has none, because it performs its own actions. */
  const hintText = $derived.by(() => {
    if (!session || scenario >= 0) return '';
    const { model } = session;
    const hint = findHint(model, model.stateAfter(Math.min(at, model.count)));
    if (!hint) return '';
    return m.hints[hint.step](
      nodeName(model, hint.old),
      'leader' in hint ? nodeName(model, hint.leader) : '',
    );
  });

  $effect(() => announce(notice));
  $effect(() => {
    if (hintText) untrack(() => player?.tell(hintText));
  });

  /**
   * Replaces the cluster with a new one that runs `script`, and reports whether that succeeded. The callback `prepare`
   * runs before the cluster is shown, and returns the time at which playback starts. By default, the script decides.
   */
  async function open(
    script: string,
    prepare?: (created: LiveSession) => Promise<number | undefined>,
  ): Promise<boolean> {
    try {
      const created = await LiveSession.create(script);
      const startTime = await prepare?.(created);
      const playhead =
        startTime === undefined
          ? sharedPlayhead(created)
          : { time: startTime, at: created.model.countAt(startTime) };
      show(created, playhead);
      watchActions(created);

      untouched = false;
      errorText = '';
      return true;
    } catch (e) {
      downloadFailed = e instanceof LoadError;
      const { noWasm, failed } = interactiveMessages(lang);
      errorText = e instanceof NoWasmError ? noWasm : failed(e instanceof Error ? e.message : String(e));
      return false;
    }
  }

  /** Puts a session in the place of the open one. */
  function show(next: LiveSession, playhead: Playhead | undefined): void {
    if (!isUndone(session)) session?.close();
    session = next;
    start = playhead;

    servers = next.initialScript.servers;
    clients = next.initialScript.clients;
    seed = Number(next.initialScript.seed);
  }

  /** Returns the position at which a run was shared. A link can be edited, so the position is kept within the run. */
  function sharedPlayhead({ initialScript: { playhead }, model }: LiveSession): Playhead | undefined {
    if (!playhead) return undefined;
    const time = Math.min(Math.max(playhead.time, model.start), model.end);
    return { time, at: Math.min(Math.max(playhead.at, model.countAt(time - 1)), model.countAt(time)) };
  }

  function clearNotice(): void {
    shortUrl = '';
    notice = '';
  }

  /**
   * Removes the share link from the URL. Call this function when the run no longer matches the link. Otherwise, a
   * reload would open the link instead of the saved run.
   */
  function dropLink(): void {
    clearNotice();
    if (location.hash) history.replaceState(null, '', location.pathname);
  }

  /** Keeps the open run for Undo, if the visitor has acted on it. Call it before another run takes its place. */
  function keepForUndo(): void {
    if (session && session.userActions.length > 0) replacedRun = describeRun(session);
    dropUndoneRuns();
  }

  function dropUndoneRuns(): void {
    for (const run of undoneRuns) run.session.close();
    undoneRuns = [];
  }

  async function returnToReplacedRun(): Promise<void> {
    // A second click arrives while the first one's run is still opening.
    if (isUndone(session)) return;

    dropLink();
    undoneRuns = [...undoneRuns, { session: session!, playhead: { time, at }, scenario }];
    const opened = await openSaved({ ...replacedRun!, playing: false });
    if (opened) await reportReturn(m.runIsBack);
    else undoneRuns = undoneRuns.slice(0, -1);
  }

  async function returnToUndoneRun(): Promise<void> {
    if (isUndone(session)) return;

    dropLink();
    const run = undoneRuns.at(-1)!;
    undoneRuns = undoneRuns.slice(0, -1);
    replacedRun = describeRun(session!);
    playing = false;
    untouched = false;
    scenario = run.scenario;
    show(run.session, run.playhead);
    await reportReturn(m.laterRunIsBack);
  }

  async function reportReturn(text: string): Promise<void> {
    notice = text;

    // The new player has new Undo and Redo buttons, so the focus is lost.
    await tick();
    root.querySelector<HTMLElement>('.raftlab-player')?.focus({ preventScroll: true });
  }

  /** Opens the preset with index i, or the default cluster if i is -1. */
  async function openPreset(i: number): Promise<void> {
    keepForUndo();
    dropLink();
    playing = !prefersReducedMotion.current;
    scenario = i;

    const chosen = scenarios[i];
    await open(chosen?.script ?? INITIAL_SCRIPT, async (created) => {
      await runActions(asActionTarget(created), chosen?.actions ?? []);
      created.freezeActions();
      // All of a preset's actions are simulated by now. Start playback shortly before the first one.
      return chosen && Math.max(0, (created.actions[0]?.at ?? 0) - LEAD_IN_NS);
    });
    untouched = !chosen;
  }

  async function openEmpty(): Promise<void> {
    keepForUndo();
    dropLink();
    playing = !prefersReducedMotion.current;
    scenario = -1;
    await open(emptyClusterScript(servers, clients, Math.max(0, Math.floor(seed || 0))));
  }

  /** Returns everything that is needed to open the current run again. */
  function describeRun(run: LiveSession): SavedRun {
    const frozenCount = run.actions.length - run.userActions.length;
    const until = Math.min(time, (run.actions.at(-1)?.at ?? 0) + MAX_IDLE_NS);
    return {
      script: run.scriptUntil(until),
      given: frozenCount,
      time: until,
      playing,
      scenario,
      untouched,
      replaced: replacedRun,
    };
  }

  /** Saves the run in this tab's sessionStorage, and reports whether that succeeded. */
  function save(): boolean {
    return session !== null && saveRun(describeRun(session));
  }

  /** Opens a saved run, and reports whether that succeeded. */
  async function openSaved(saved: SavedRun): Promise<boolean> {
    playing = saved.playing && !prefersReducedMotion.current;
    scenario = saved.scenario;
    replacedRun = saved.replaced;
    const opened = await open(saved.script, async (created) => {
      created.freezeActions(saved.given);
      return Math.ceil(saved.time) < created.model.end ? saved.time : undefined;
    });
    untouched = saved.untouched;
    return opened;
  }

  /** Opens the run that this tab saved. Returns false if there is none, or if it is damaged. */
  async function resume(): Promise<boolean> {
    const saved = loadRun();
    if (!saved) return false;

    const opened = await openSaved(saved);
    if (!opened && downloadFailed) return true;
    // Show no error for a saved run that fails to open, because the caller opens the default cluster instead.
    errorText = '';
    return opened;
  }

  /** Saves the run after each action, undo and redo. */
  function watchActions(watched: LiveSession): void {
    let last = watched.actions.at(-1);
    watched.subscribe(() => {
      if (watched.actions.at(-1) === last) return;
      last = watched.actions.at(-1);
      untouched = false;

      // If saving fails, keep the share link in the URL, so that a reload can at least restore the link's run.
      const saved = save();
      if (saved) dropLink();
    });
  }

  /**
   * Copies a share link to the clipboard. If the web host can store runs, this is a short link. Otherwise, it is the
   * long link, which contains the whole script.
   */
  async function share(): Promise<void> {
    if (!session) return;
    const upload = session.hashAndScript({ time, at }).then(async (run) => {
      const shared = { engine: ENGINE_VERSION, ...run };
      // The address bar always gets the long link, which contains the whole script and never expires.
      history.replaceState(null, '', `#${await encodeLink(shared)}`);
      return uploadRun(SCRIPT_TYPE, serializeRun(shared));
    });
    const copied = await copyText(upload.then((short) => short?.link ?? location.href));
    const shortLink = await upload;

    shortUrl = shortLink?.link ?? '';
    if (shortLink) notice = m.sharedShort(copied, shortLink.until);
    else notice = copied ? m.shared : m.sharedBar;
  }

  /**
   * Opens the share link in the URL's fragment. Returns false if there is none. If the link cannot be opened, the
   * default cluster opens with a notice, and the result is still true.
   */
  async function openFromUrl(): Promise<boolean> {
    try {
      const fragment = location.hash.slice(1);
      const id = shortId(fragment);
      const shared =
        id === null
          ? await decodeLink(fragment)
          : parseRun(new TextDecoder().decode((await fetchRun(id)).bytes));
      if (!shared) return false;

      const replacedBefore = replacedRun;
      keepForUndo();
      playing = false;
      shortUrl = '';
      scenario = -1;
      const opened = await open(shared.script);
      if (!opened) replacedRun = replacedBefore;
      if (!opened && downloadFailed) return true;
      if (!opened) throw new LinkError('broken');

      const { hash } = await session!.hashAndScript();
      if (!hash.startsWith(shared.hash)) notice = m.differsHash;
      else if (shared.engine !== ENGINE_VERSION) notice = m.differs;
      else notice = m.fromLink;
      return true;
    } catch (e) {
      if (!(e instanceof LinkError)) throw e;
      const { hash } = location;
      await openPreset(-1);
      // These two notices recommend a reload, which needs the link.
      if (e.code === 'offline' || e.code === 'newer') history.replaceState(null, '', hash);
      notice = { newer: m.newerLink, gone: m.goneLink, offline: m.offlineLink, broken: m.brokenLink }[e.code];
      return true;
    }
  }

  onMount(() => {
    void (async () => {
      const opened = (await openFromUrl()) || (await resume());
      if (!opened) await openPreset(-1);
    })();
    return () => {
      dropUndoneRuns();
      session?.close();
    };
  });
</script>

<!-- Save as soon as the tab is hidden, because a phone may discard a hidden tab without another event. -->
<svelte:document onvisibilitychange={save} />
<svelte:window onpagehide={save} onhashchange={openFromUrl} />

{#snippet hint()}
  {#if untouched}
    <p class="instruction">
      <span class="mouse">{m.tryMouse}</span>
      <span class="touch">{m.tryTouch}</span>
    </p>
  {:else if hintText}
    <p class="instruction">{hintText}</p>
  {/if}
{/snippet}

{#snippet menuItems()}
  <form
    class="row"
    onsubmit={(e) => {
      e.preventDefault();
      void openEmpty();
    }}
  >
    <label>{m.servers} <input type="number" min="1" max="9" required bind:value={servers}></label>
    <label>{m.clients} <input type="number" min="0" max="3" required bind:value={clients}></label>
    <label>{m.seed} <input type="number" min="0" max="4294967295" required bind:value={seed}></label>
    <button>{m.newCluster}</button>
  </form>
{/snippet}

{#snippet leadingTools()}
  <label class="scenario">
    <span>{m.scenario}</span>
    <select
      aria-label={m.scenario}
      value={scenario}
      onchange={(e) => void openPreset(Number(e.currentTarget.value))}
    >
      <option value={-1}>{m.free}</option>
      {#each scenarios as s, i (s.title)}
        <option value={i}>{s.title}</option>
      {/each}
    </select>
  </label>
  <button type="button" onclick={share}>{m.share}</button>
{/snippet}

<div class="playground" bind:this={root}>
  {#if notice}
    <p class="notice">
      {notice}{#if shortUrl}
        {' '}<a class="short" href={shortUrl}>{shortUrl}</a>
      {/if}
      <button type="button" aria-label={m.close} onclick={clearNotice}>✕</button>
    </p>
  {/if}
  {#if errorText}
    <p class="notice" role="alert">{errorText}</p>
  {:else if session}
    {#key session}
      <InteractivePlayer
        bind:this={player}
        {session}
        {lang}
        bind:playing
        startTime={start?.time}
        startRecord={start?.at}
        showsProposalField
        {leadingTools}
        {menuItems}
        onplayhead={(records, t) => {
          at = records;
          time = t;
        }}
        onact={dropUndoneRuns}
        onundorun={replacedRun && returnToReplacedRun}
        onredorun={undoneRuns.length > 0 ? returnToUndoneRun : undefined}
        {hint}
      />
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
  .instruction {
    margin: 0;
    padding: 0.5rem 1rem;
    background: var(--now-soft);
    font-size: var(--s3);
    font-weight: 700;
    line-height: 1.4;
  }
  /* Touch screens get a different hint, because dragging a finger scrolls the page instead of drawing a line. */
  @media (pointer: coarse) {
    .mouse {
      display: none;
    }
  }
  @media not (pointer: coarse) {
    .touch {
      display: none;
    }
  }
  .scenario {
    font-size: var(--s1);
    color: var(--quiet);
    white-space: nowrap;
  }
  .scenario + button {
    flex: none;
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
  /* Leave room for the toolbar's status. */
  @container (max-width: 84rem) {
    .scenario span {
      display: none;
    }
    .scenario select {
      inline-size: 9rem;
      text-overflow: ellipsis;
    }
  }
  @container (max-width: 36rem) {
    .instruction {
      padding-block: 0.3rem;
      font-size: var(--s2);
    }
    /* The scenario list shrinks a little to make room when the "Heal" button appears. */
    .playground label.scenario {
      flex: 0 1 8rem;
      min-inline-size: 0;
    }
    .playground label.scenario select {
      inline-size: 100%;
      padding-inline: 0.2rem 0;
    }
  }
</style>
