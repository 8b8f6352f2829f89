<script lang="ts">
  // Runs the slow-motion Raft cluster at the top of the home page. While the simulator loads, it shows a still frame
  // that was computed when the site was built. After that, the visitor can press a server to crash or restart it.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { NoWasmError } from '../cluster/api.ts';
  import { LiveSession } from '../cluster/session.ts';
  import { interactiveMessages } from '../interactive/messages.ts';
  import { playerMessages } from '../player/messages.ts';
  import HeroCluster from './HeroCluster.svelte';
  import { Autopilot, captionOf, type Frame, INITIAL_SCRIPT, lastFrame } from './heroAnimation.ts';
  import { heroMessages } from './messages.ts';

  let { lang, initialFrame }: { lang: Lang; initialFrame: Frame } = $props();

  /** The playback speed in virtual ns per real ms. The cluster runs 28 times slower than real time. */
  const SPEED = 1e6 / 28;
  /** The limit on the real time that counts between two frames. It keeps the cluster from jumping after a stall. */
  const MAX_FRAME_MS = 100;

  const m = $derived(heroMessages(lang));
  const autopilot = new Autopilot();
  let figure: HTMLElement;
  let session = $state.raw<LiveSession>();
  // svelte-ignore state_referenced_locally
  let frame = $state.raw(initialFrame);
  let playing = $state(false);
  /** Whether the figure is in the viewport. The simulation stops while it is not. */
  let visible = $state(true);
  /** Whether the visitor ever pressed a server. The autopilot then stops crashing and restarting servers. */
  let hasInteracted = $state(false);
  let failure = $state('');
  /** The indexes of the servers that the visitor pressed. Each frame takes one server, and crashes or restarts it. */
  const pendingPresses: number[] = [];

  function fail(e: unknown): void {
    const { noWasm, failed } = interactiveMessages(lang);
    failure = e instanceof NoWasmError ? noWasm : failed(e instanceof Error ? e.message : String(e));
    void session?.close();
    session = undefined;
  }

  onMount(() => {
    playing = !matchMedia('(prefers-reduced-motion: reduce)').matches;
    LiveSession.create(INITIAL_SCRIPT).then((created) => {
      session = created;
      frame = lastFrame(created.model);
    }, fail);

    const observer = new IntersectionObserver((entries) => {
      visible = entries.at(-1)!.isIntersecting;
    });
    observer.observe(figure);
    return () => {
      observer.disconnect();
      void session?.close();
    };
  });

  /**
   * Performs the next action of the visitor or the autopilot, if there is one. Then advances the simulation by `ms`
   * milliseconds of playback.
   */
  async function advance(cluster: LiveSession, ms: number): Promise<void> {
    const server = pendingPresses.shift();
    const action =
      server === undefined
        ? autopilot.nextAction(frame, hasInteracted)
        : `${frame.servers[server]!.up ? 'crash' : 'restart'} S${server}`;
    if (action) await cluster.act(action);

    await cluster.advance(frame.t + Math.round(ms * SPEED));
    frame = lastFrame(cluster.model);
  }

  /** Whether the function `advance` is waiting for the simulator. Animation frames are skipped until it returns. */
  let advancing = false;
  $effect(() => {
    const cluster = session;
    if (!cluster || !playing || !visible) return;

    let last: number | undefined;
    let handle = requestAnimationFrame(function onFrame(now) {
      handle = requestAnimationFrame(onFrame);
      if (advancing) return;

      advancing = true;
      const elapsedMs = Math.min(now - (last ?? now), MAX_FRAME_MS);
      advance(cluster, elapsedMs).then(() => {
        advancing = false;
      }, fail);
      last = now;
    });
    return () => cancelAnimationFrame(handle);
  });

  function press(server: number): void {
    pendingPresses.push(server);
    playing = true;
    hasInteracted = true;
  }
</script>

<figure bind:this={figure} aria-label={m.cluster} data-live={session ? '' : undefined}>
  {#if session}
    <button
      type="button"
      aria-label={playerMessages(lang)[playing ? 'pause' : 'play']}
      onclick={() => (playing = !playing)}
    >
      <svg viewBox="0 0 12 12" aria-hidden="true">
        <path d={playing ? 'M2 1h3v10H2zM7 1h3v10H7z' : 'M2 1l9 5-9 5z'} />
      </svg>
    </button>
  {/if}
  <div class="cluster"><HeroCluster {lang} {frame} onpress={session && press} /></div>
  <figcaption>
    <!-- The caption speaks only after a press on a server. As a live region, it adds no script to the home page. -->
    <p class="caption" aria-live={hasInteracted ? 'polite' : 'off'}>{captionOf(m, frame)}</p>
    <p class="hint">
      {#if failure}
        <span role="alert">{failure}</span>
      {:else if session}
        {m.hint}
      {/if}
    </p>
  </figcaption>
</figure>

<style>
  figure,
  p {
    text-align: center;
  }
  figure {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
  }
  .cluster,
  button {
    grid-area: 1 / 1;
  }
  .caption {
    font-size: clamp(0.8rem, 3.9vw, 1.15rem);
    font-weight: 650;
  }
  .hint {
    display: flex;
    align-items: center;
    justify-content: center;
    min-block-size: 44px;
    color: var(--quiet);
    font-size: clamp(0.75rem, 3.6vw, var(--s2));
  }
  /* A phone often shows only a part of the cluster. The button stays in view for as long as anything moves. */
  button {
    position: sticky;
    z-index: 1;
    inset-block-start: var(--sl-nav-height);
    place-self: start end;
    display: grid;
    place-items: center;
    inline-size: 44px;
    block-size: 44px;
    color: var(--quiet);
    background: var(--plate);
    border: 1px solid var(--line);
    border-radius: 50%;
    cursor: pointer;
  }
  button:hover {
    color: var(--ink);
  }
  svg {
    inline-size: 12px;
    fill: currentcolor;
  }
</style>
