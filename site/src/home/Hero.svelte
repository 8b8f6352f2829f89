<script lang="ts">
  // A running cluster that can be broken at once.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { NoWasmError } from '../cluster/api.ts';
  import { actorOf, LiveSession, runActions } from '../cluster/live.ts';
  import { Role } from '../player/trace.ts';
  import Bench from '../playground/Bench.svelte';
  import { benchMessages } from '../playground/messages.ts';

  let { lang }: { lang: Lang } = $props();
  const m = $derived(benchMessages(lang));

  let session = $state.raw<LiveSession | null>(null);
  let next = $state('');
  let failure = $state('');

  const SCRIPT = 'raftlab-cluster 1\nkind raft\nservers 5\nclients 1\nseed 7\n';
  const CRASH = 'crash leader';
  const RESTART = 'restart down1';

  onMount(() => {
    let made: LiveSession | null = null;
    void (async () => {
      try {
        made = await LiveSession.create(SCRIPT);
        const cluster = made;
        // It begins with a leader and a short log.
        await runActions(
          actorOf(cluster),
          [400, 500, 600].map((at, i) => ({ at, line: `client C1 put - x ${i + 1}` })),
        );
        await cluster.runTo(900e6);
        cluster.seal();
        session = cluster;
      } catch (e) {
        failure = e instanceof NoWasmError ? m.noWasm : m.failed(e instanceof Error ? e.message : String(e));
      }
    })();
    return () => made?.close();
  });

  function show(at: number): void {
    const servers = session!.model.stateAfter(at).nodes.slice(0, 5);
    const leads = servers.some((s) => s.up && s.role === Role.Leader);
    const down = servers.some((s) => !s.up);
    next = leads ? (down ? RESTART : CRASH) : '';
  }
</script>

{#if failure}
  <p role="alert">{failure}</p>
{:else if session}
  <Bench {session} {lang} details={false} bare playing {next} onshow={show} />
{:else}
  <p role="status">{m.loading}</p>
{/if}

<style>
  p {
    margin: 2rem;
  }
</style>
