<script lang="ts">
  // Replays the trace of a failed run on SharedRunPage. Playback opens at the failure's cause if the trace names
  // one, and otherwise at the first violation. Below the player, this component shows the line of the test script that
  // was running at the displayed time.
  import type { Lang } from '../base/lang.ts';
  import { CancelledError } from '../grader/workerClient.ts';
  import { markSharedCause } from '../player/cause.ts';
  import { type Decoded, DecodedRun, parseViolatingOperations } from '../player/decodedRun.ts';
  import { playerMessages } from '../player/messages.ts';
  import { Model } from '../player/model.ts';
  import { reportMessages } from '../player/reportMessages.ts';
  import StudentPlayer from '../player/StudentPlayer.svelte';
  import { decodeTrace, Kind } from '../player/trace.ts';
  import ViolatingOperations from '../player/ViolatingOperations.svelte';
  import type { PanelTab } from '../player/view.ts';

  interface Props {
    trace: Uint8Array;
    lang: Lang;
    /** The player's name for screen readers. */
    label: string;

    /**
     * Decodes the messages and the persisted state of a student's servers. Without this function, the player can't
     * show the contents of messages and disks.
     */
    decode?: ((trace: Uint8Array) => Promise<Decoded>) | undefined;
  }
  let { trace, lang, label, decode }: Props = $props();

  const m = $derived(reportMessages(lang));
  const parsed = $derived(decodeTrace(trace));
  /** The client operations that are involved in the violation, if any. */
  const history = $derived(parseViolatingOperations(parsed.header));

  let decoded = $state.raw<Decoded>();
  let decodeError = $state('');
  $effect(() => {
    const requested = trace;
    decoded = undefined;
    decodeError = '';
    if (!decode || !parsed.header.module) return;

    decode(requested).then(
      (d) => {
        if (requested === trace) decoded = d;
      },
      (e: unknown) => {
        if (requested === trace && !(e instanceof CancelledError))
          decodeError = String(e instanceof Error ? e.message : e);
      },
    );
  });

  /**
   * The data that is derived from the trace. `lines` lists the executed lines of the test script, each with the index
   * of its trace record. `start` is the index of the record at which playback opens, or -1.
   */
  const playback = $derived.by(() => {
    const { header, records } = parsed;
    const run = decoded && new DecodedRun(decoded, records);
    const model = Model.fromTrace(header, records, run, Boolean(header.test), history);
    model.failureMessage = header.failure?.[lang] ?? '';

    const lines: { at: number; text: string }[] = [];
    records.forEach((r, i) => {
      if (r.kind === Kind.Line) lines.push({ at: i, text: `${r.name}  ${model.lines[r.name] ?? ''}` });
    });
    return { model, run, lines, start: markSharedCause(model, header) };
  });

  /** The playback position in virtual nanoseconds. */
  // svelte-ignore state_referenced_locally
  let time = $state(playback.model.record(playback.start)?.t ?? 0);
  /** The playback position as the number of trace records played. */
  // svelte-ignore state_referenced_locally
  let at = $state(playback.start + 1);
  let player: StudentPlayer | undefined = $state();
  // svelte-ignore state_referenced_locally
  let view = $state<PanelTab>(history.length > 0 ? 'clients' : 'events');
  /** The cause's caption doesn't name its server, so a label on the stage points to it. */
  const labels = $derived(
    playback.model.marks.flatMap(({ t, node, cause }) => (cause ? [{ time: t, node, lines: [cause] }] : [])),
  );
  const testLine = $derived(playback.lines.findLast((l) => l.at < at)?.text ?? '');
</script>

<section class="run" aria-label={label}>
  <StudentPlayer
    bind:this={player}
    model={playback.model}
    run={playback.run}
    variables={undefined}
    {labels}
    {lang}
    bind:time
    bind:at
    bind:view
  />
  {#if history.length > 0}
    <ViolatingOperations
      m={playerMessages(lang)}
      {history}
      model={playback.model}
      ongo={(record) => player?.goToRecord(record)}
    />
  {/if}
  {#if playback.lines.length > 0}
    <p class="test" aria-live="off">{m.testLine}: <code>{testLine}</code></p>
  {/if}
  {#if decodeError}
    <p class="test" role="status">{m.notDecoded(decodeError)}</p>
  {/if}
</section>

<style>
  .run {
    margin: 0.75rem 0;
  }
  .test {
    font-size: 0.85rem;
    margin: 0 0 0.35rem;
    overflow-wrap: anywhere;
  }
</style>
