<script lang="ts">
  // Plays the run of Example.astro. It opens paused, at the broken rule.
  import { onMount } from 'svelte';
  import { fetchGzippedText } from '../base/fetchFile.ts';
  import type { Failure, RecordedRun } from '../base/go.d.ts';
  import type { Lang } from '../base/lang.ts';
  import { markCause } from '../player/cause.ts';
  import type { Model } from '../player/model.ts';
  import Player from '../player/Player.svelte';
  import { openRun, traceOf } from '../player/recordedRun.ts';

  let { lang, url }: { lang: Lang; url: string } = $props();

  let run = $state.raw<{ model: Model; labels: Failure['labels'] }>();
  let time = $state(0);
  let at = $state(0);

  function open(json: string): void {
    const info = JSON.parse(json) as RecordedRun & { failure: Failure };
    const model = openRun(traceOf(info), info);
    const cause = markCause(model, info.failure);
    time = model.record(cause)!.t;
    at = cause + 1;
    run = { model, labels: info.failure.labels };
  }

  // The page's notice reports a failed download.
  onMount(() => void fetchGzippedText(url).then(open, () => undefined));
</script>

<div class="example-replay">
  {#if run}
    <Player {...run} {lang} fill details={false} bind:time bind:at />
  {/if}
</div>

<style>
  /* The height is fixed, so that the page doesn't move when the player arrives. */
  .example-replay {
    block-size: 31rem;
    background: var(--water);
  }
  @media (scripting: none) {
    .example-replay {
      display: none;
    }
  }
</style>
