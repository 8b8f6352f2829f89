<script lang="ts">
  // Draws a message in flight, in the cluster view and on the home page. Each icon resembles the part of a server's
  // icon that the message affects. Entries look like a log cell, a vote looks like a dot of the vote count, and a
  // heartbeat looks like the timer's ring. Messages from or to a client are drawn as text labels.
  import type { MessageSummary } from './decodedRun.ts';
  import { formatBytes } from './describe.ts';
  import { messageLetter, termColourIndex } from './format.ts';
  import type { PlayerMessages } from './messages.ts';
  import type { InFlightMessage } from './model.ts';
  import { decodeRaftMessage } from './raftMessage.ts';
  import { textWidth } from './stageLayout.ts';
  import { toyMessageText } from './toyMessage.ts';
  import { MsgKind } from './trace.ts';

  interface Props {
    /** The player's texts in the user's language. */
    m: PlayerMessages;
    flight: InFlightMessage;
    /** Whether the sender or the receiver is a client. */
    client: boolean;
    /** The decoded fields, if the message comes from a student's code. */
    summary: MessageSummary | undefined;
    /** The end of the line that trails the icon, relative to the icon's position. */
    trail: { x: number; y: number };
    /** The distances to the left and right edges of the view, in px. A label is shifted to stay between them. */
    edgeDistances: [number, number];
    /** Whether the stage shows a label for the message. The icon then contains no text. */
    labelled?: boolean;
  }
  let { m, flight: f, client, summary, trail, edgeDistances, labelled = false }: Props = $props();

  const body = $derived(summary ? null : decodeRaftMessage(f.method, f.body));
  const reply = $derived(f.kind === MsgKind.Reply || f.method.endsWith('Reply'));
  const term = $derived(body?.term ?? summary?.term ?? 0);
  const snapshot = $derived(!reply && f.method.endsWith('InstallSnapshot'));

  const label = $derived.by(() => {
    if (snapshot) return m.snapshot;
    if (body) return '';
    const words = toyMessageText(m, f.method, f.body);
    if (words) return words.slice(0, 20);
    if (!client && f.body.length > 12) return '';

    // Show the body only if it is short, printable text. A student's servers send binary data.
    const isShortText = f.body.length > 0 && f.body.length <= 24 && f.body.every((byte) => byte >= 32);
    return (isShortText ? formatBytes(f.body) : f.method).slice(0, 14);
  });

  /**
   * The kind of icon. 'word' is a text label, 'ballot' a request for a vote, and 'written' a successful AppendEntries
   * reply. 'letter' is the fallback, a circle with one letter for the method.
   */
  const shape = $derived.by(() => {
    if (client || snapshot || (label && !summary)) return 'word';
    if (summary?.entryTerms) return summary.entryTerms.length > 0 ? 'entry' : 'heartbeat';
    if (summary && reply) {
      if (summary.accepted === undefined) return 'letter';
      return summary.accepted ? (/vote/i.test(f.method) ? 'vote' : 'written') : 'refusal';
    }
    if (body?.reject) return 'refusal';
    if (/vote/i.test(f.method)) return reply ? 'vote' : 'ballot';
    if (!body) return 'letter';
    if (f.method === 'AppendEntries') return body.entryTerms.length > 0 ? 'entry' : 'heartbeat';
    return f.method === 'AppendEntriesReply' ? 'written' : 'letter';
  });
</script>

<g class="t{termColourIndex(term)} {shape}">
  <path class="trail" d="M0 0L{trail.x} {trail.y}" />
  {#if shape === 'word' && labelled}
    <circle class="full" r="7" />
  {:else if shape === 'word'}
    {const w = $derived(Math.max(26, textWidth(label, 12.5) + 14))}
    {const x = $derived(Math.max(0, w / 2 - edgeDistances[0]) - Math.max(0, w / 2 - edgeDistances[1]))}
    <rect class="pill" x={x - w / 2} y="-11" width={w} height="22" rx="11" />
    <text {x} y="4.5">{label || '✓'}</text>
  {:else if shape === 'entry'}
    <rect class="open" x="-8.5" y="-10" width="17" height="20" rx="3" />
    <text y="4.5">{summary?.letter}</text>
  {:else if shape === 'vote'}
    <circle class="full" r="7" />
  {:else if shape === 'written'}
    <circle class="full" r="7" />
    <path class="tick" d="M-3 0l2.2 2.4L3.2 -2.4" />
  {:else if shape === 'heartbeat'}
    <circle class="open" r="5.2" />
  {:else}
    <circle class="open" r="9" />
    {#if shape === 'refusal'}
      <path class="strike" d="M-4 4L4 -4" />
    {:else}
      <text y="4.5">{shape === 'ballot' ? '?' : messageLetter(f.method, 0)}</text>
    {/if}
  {/if}
  {#if f.copies > 1}
    <text class="copies" x="18" y="-8">×{f.copies}</text>
  {/if}
</g>

<style>
  text {
    text-anchor: middle;
    fill: var(--ink);
    font-size: 12px;
    font-weight: 750;
  }
  .trail {
    stroke: var(--t);
    stroke-width: 3;
    stroke-linecap: round;
    opacity: 0.28;
  }
  .full {
    fill: var(--t);
  }
  .open {
    fill: var(--plate);
    stroke: var(--t);
    stroke-width: 2.4;
  }
  .tick {
    fill: none;
    stroke: var(--on);
    stroke-width: 1.9;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .strike {
    stroke: var(--t);
    stroke-width: 2.4;
  }
  .pill {
    fill: var(--ink);
  }
  .word text {
    fill: var(--on-ink);
  }
  .word .copies {
    fill: var(--ink);
  }
</style>
