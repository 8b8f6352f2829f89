<script lang="ts">
  // Draws one frame of the home page's cluster for Hero.svelte. Unlike the player's cluster view, it doesn't measure
  // the DOM, so it can also be prerendered when the site is built.
  import type { Lang } from '../base/lang.ts';
  import type { MessageSummary } from '../player/decodedRun.ts';
  import { formatEntry } from '../player/describe.ts';
  import { termColourIndex } from '../player/format.ts';
  import type { Point } from '../player/geometry.ts';
  import MessageIcon from '../player/MessageIcon.svelte';
  import { playerMessages } from '../player/messages.ts';
  import { type InFlightMessage, timerLeft } from '../player/model.ts';
  import { decodeRaftMessage } from '../player/raftMessage.ts';
  import ServerIcon from '../player/ServerIcon.svelte';
  import StageLog from '../player/StageLog.svelte';
  import { SMALL } from '../player/stageLayout.ts';
  import { layOutLog } from '../player/stageLog.ts';
  import type { Frame } from './heroAnimation.ts';
  import { heroMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    frame: Frame;
    /** Called when the visitor presses a server. If it is undefined, the servers have no buttons. */
    onpress: ((server: number) => void) | undefined;
  }
  let { lang, frame, onpress }: Props = $props();

  /** The picture's width and height. All lengths are in SVG units, and the origin is the center. */
  const SIZE = 460;
  const RING_RADIUS = 172;
  const SERVER_RADIUS = 33;
  const LOG_WIDTH = 116;
  /** Links and messages end at this distance from a server's center. */
  const LINK_MARGIN = 48;

  const m = $derived(heroMessages(lang));
  const playerText = $derived(playerMessages(lang));
  const { servers, leader } = $derived(frame);
  const count = $derived(servers.length);
  const positions = $derived(
    Array.from({ length: count }, (_, i) => {
      const angle = (2 * Math.PI * i) / count;
      return { x: Math.round(RING_RADIUS * Math.sin(angle)), y: Math.round(-RING_RADIUS * Math.cos(angle)) };
    }),
  );
  const links = $derived(
    positions.flatMap((_, to) => positions.slice(0, to).map((_, from) => ({ from, to }))),
  );

  /** Returns a point on the link between two servers. `fraction` is 0 at the sender and 1 at the receiver. */
  function pointOnLink({ from, to }: Pick<InFlightMessage, 'from' | 'to'>, fraction: number): Point {
    const a = positions[from]!;
    const b = positions[to]!;
    const margin = LINK_MARGIN / Math.hypot(b.x - a.x, b.y - a.y);
    const share = margin + (1 - 2 * margin) * Math.max(0, fraction);
    return { x: a.x + (b.x - a.x) * share, y: a.y + (b.y - a.y) * share };
  }

  /**
   * Returns the data for a message's icon, which shows the command of the last log entry in the message. Returns
   * undefined if the message carries no entries.
   */
  function summarizeEntries({ from, method, body }: InFlightMessage): MessageSummary | undefined {
    const sent = decodeRaftMessage(method, body);
    if (!sent?.entryTerms.length) return undefined;
    const last = servers[from]!.log[sent.index + sent.entryTerms.length - 1];
    return { ...sent, accepted: undefined, letter: last && formatEntry(last.data) };
  }
</script>

<div class={[`ring t${termColourIndex(servers[leader]?.term ?? 0)}`, { led: leader >= 0 }]}>
  <div class="water"></div>
  <svg viewBox="{-SIZE / 2} {-SIZE / 2} {SIZE} {SIZE}" aria-hidden="true">
    {#each links as link (link)}
      {const [a, b] = $derived([pointOnLink(link, 0), pointOnLink(link, 1)])}
      <path
        class={[
          'link',
          {
            busy: link.from === leader || link.to === leader,
            dead: !servers[link.from]!.up || !servers[link.to]!.up,
          },
        ]}
        d="M{a.x} {a.y}L{b.x} {b.y}"
      />
    {/each}
    {#each servers as node, i (i)}
      <g transform="translate({positions[i]!.x} {positions[i]!.y})">
        <ServerIcon
          m={playerText}
          {node}
          name="S{i}"
          radius={SERVER_RADIUS}
          timer={timerLeft(node, frame.t, frame.fullRing)}
          tallies={[]}
          simple
        />
        <g opacity={node.up ? 1 : 0.45}>
          <StageLog
            m={playerText}
            row={layOutLog(playerText, node, 0, LOG_WIDTH, SMALL)}
            commit={node.commit}
            radius={SMALL.radius}
          />
        </g>
      </g>
    {/each}
    {#each frame.flights as { flight, part } (flight.id)}
      {const [head, tail] = $derived([pointOnLink(flight, part), pointOnLink(flight, part - 0.25)])}
      <g transform="translate({head.x} {head.y})">
        <MessageIcon
          m={playerText}
          {flight}
          client={false}
          summary={summarizeEntries(flight)}
          trail={{ x: tail.x - head.x, y: tail.y - head.y }}
          edgeDistances={[SIZE, SIZE]}
        />
      </g>
    {/each}
  </svg>
  {#if onpress}
    {#each positions as { x, y }, i (i)}
      {const label = $derived((servers[i]!.up ? m.crash : m.restart)(`S${i}`))}
      <button
        type="button"
        aria-label={label}
        title={label}
        style:left="{50 + (100 * x) / SIZE}%"
        style:top="{50 + (100 * y) / SIZE}%"
        onclick={() => onpress(i)}
      ></button>
    {/each}
  {/if}
</div>

<style>
  .ring {
    position: relative;
    aspect-ratio: 1;
  }
  /* The ripples behind the cluster. They glow in the color of the leader's term. */
  .water {
    position: absolute;
    z-index: -1;
    inset: -60%;
    color: #4a5c65;
    background:
      repeating-radial-gradient(closest-side, transparent 0 11.1%, #ffffff30 11.22%, transparent 11.34%),
      radial-gradient(closest-side, currentcolor, transparent 85%);
    mask: radial-gradient(closest-side, #0007 40%, transparent);
    transition: color 900ms;
  }
  .led .water {
    color: var(--t);
  }
  svg {
    display: block;
    inline-size: 100%;
    user-select: none;
    /* Gives the SVG a separate compositing layer, so that the ripples aren't repainted on every frame. */
    will-change: transform;
  }
  .link {
    stroke: var(--ink);
    stroke-linecap: round;
    opacity: 0.12;
    transition: opacity 400ms;
  }
  .busy {
    opacity: 0.45;
  }
  .dead {
    opacity: 0;
  }
  button {
    position: absolute;
    inline-size: 20%;
    aspect-ratio: 1;
    background: none;
    border: 0;
    border-radius: 50%;
    translate: -50% -50%;
    cursor: pointer;
  }
  button:focus-visible {
    outline: 3px solid var(--now);
  }
  @media (hover: hover) {
    button:hover {
      background: #ffffff24;
    }
  }
</style>
