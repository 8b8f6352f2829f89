<script lang="ts">
  // Draws a node of a lesson's scenery (scenery.ts), and the object that it holds.
  import { type Actor, ITEM_DISTANCE } from './scenery.ts';

  interface Props {
    actor: Actor;
    name: string;
    /** The node's usual line of text. */
    note: string;
    fontSize: number;
    /** The virtual time in ns. It turns a busy gear, which therefore stops when the playback does. */
    t: number;
  }
  let { actor, name, note, fontSize, t }: Props = $props();

  /** The radius for which the shapes are drawn. */
  const RADIUS = 33;
  /** Each of the ten teeth has two outer and two inner corners. */
  const GEAR = Array.from({ length: 40 }, (_, i) => {
    const [r, angle] = [i % 4 < 2 ? 34 : 26, (i * Math.PI) / 20];
    return `${r * Math.cos(angle)},${r * Math.sin(angle)}`;
  }).join(' ');
  const NAME_Y = { machine: -4, gear: 7, disk: 17, person: 24 };

  const { shape, radius, status, holds } = $derived(actor);
</script>

<g class={[`actor ${status} t${actor.colour}`, { neutral: actor.colour === 0 }]}>
  <g transform="scale({radius / RADIUS})">
    <circle class="halo" r="46" />
    {#if shape === 'machine'}
      <rect class="shape" x="-30" y="-32" width="60" height="64" rx="9" />
      <path class="detail" d="M-19 9h24m13 0h1M-19 20h24m13 0h1" />
    {:else if shape === 'gear'}
      <polygon class="shape" points={GEAR} transform="rotate({status === 'busy' ? (t / 1e6) % 360 : 0})" />
    {:else if shape === 'disk'}
      <path class="shape" d="M-29 -21a29 10 0 0 1 58 0v42a29 10 0 0 1 -58 0z" />
      <path class="detail" d="M-24 -17q24 11 48 0" />
    {:else}
      {#if holds}
        <path class="arm" d="M16 10Q32 34 60 28" transform="scale({holds.side} 1)" />
      {/if}
      <circle class="shape" cy="-20" r="15" />
      <path class="shape" d="M-27 32v-12q0 -21 21 -21h12q21 0 21 21v12z" />
      <path
        class="detail"
        d="M-5 -24v1M5 -24v1{status === 'stalled' ? 'M-5 -13q5 -4 10 0' : 'M-5 -15q5 4 10 0'}"
      />
    {/if}
    <text class="name" y={NAME_Y[shape]}>{name}</text>

    {#if status === 'down'}
      <circle class="failure" cx="28" cy="-26" r="13" />
      <path class="cross" d="M23 -31l10 10m0 -10l-10 10" />
    {:else if status === 'stalled' && shape !== 'person'}
      <path class="sleep" d="M37 -17h8l-8 9h8M50 -33h11l-11 13h11" />
    {/if}
    {#if holds}
      <g class={holds.item} transform="translate({holds.side * ITEM_DISTANCE * RADIUS} 0)">
        {#if holds.item === 'hourglass'}
          <path class="glass" d="M-14 -20h28q0 14 -11 21q11 7 11 21h-28q0 -14 11 -21q-11 -7 -11 -21z" />
          <path class="failure" d="M-10 20l10 -11l10 11zM-6 -9h12l-6 7z" />
        {:else if holds.item === 'ok'}
          <g transform="rotate(-8)">
            <rect class="receipt" x="-27" y="-22" width="58" height="46" rx="6" />
            <text class="answer" x="2" y="12">ok</text>
          </g>
        {:else}
          <path
            class="shackle"
            d={holds.item === 'open-lock'
              ? 'M-12 -8v-18a12 12 0 0 1 24 0'
              : 'M-12 -8v-10a12 12 0 0 1 24 0v10'}
          />
          <rect class="padlock" x="-21" y="-9" width="42" height="33" rx="6" />
          <path class="keyhole" d="M-2 7a5 5 0 1 1 4 0l2 10h-8z" />
        {/if}
      </g>
    {/if}
  </g>
  <text class="say" y={-radius - 0.7 * fontSize} font-size={fontSize}>{actor.title}</text>
  <text class="say below" y={radius + 1.3 * fontSize} font-size={fontSize}>{actor.caption ?? note}</text>
</g>

<style>
  .actor {
    stroke-linecap: round;
    stroke-linejoin: round;
    font-weight: 750;
    text-anchor: middle;
  }
  .actor.neutral {
    --t: var(--quiet);
  }
  .halo {
    fill: transparent;
  }
  .shape {
    fill: var(--t);
  }
  .name {
    fill: var(--on);
    font-size: 20px;
  }
  .detail,
  .arm,
  .sleep,
  .shackle,
  .cross {
    fill: none;
    stroke: var(--on);
    stroke-width: 3;
  }
  .arm {
    stroke: var(--t);
    stroke-width: 9;
  }
  .sleep {
    stroke: var(--quiet);
  }
  .cross {
    stroke: var(--page);
  }
  .actor.down {
    --on: var(--broken);
  }
  .down .shape,
  .glass {
    fill: var(--broken-soft);
    stroke: var(--broken);
    stroke-width: 2.5;
  }
  .failure {
    fill: var(--broken);
  }
  .shackle {
    stroke: var(--ink);
    stroke-width: 6;
  }
  .padlock,
  .receipt {
    fill: var(--now);
    stroke: var(--ink);
    stroke-width: 2;
  }
  .answer {
    fill: var(--on-now);
    font-size: 32px;
  }
  .keyhole {
    fill: var(--on-now);
  }
  .shared-lock :is(.padlock, .shackle) {
    stroke: var(--broken);
  }
  .open-lock {
    opacity: 0.45;
  }
  /* The outline keeps the text readable where a wire passes behind it. */
  .say {
    fill: var(--ink);
    paint-order: stroke;
    stroke: var(--plate);
    stroke-width: 4;
  }
  .below {
    font-weight: 550;
  }
  :is(.down, .stalled) .below {
    fill: var(--broken);
    font-weight: 750;
  }
</style>
