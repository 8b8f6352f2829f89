<script lang="ts">
  // The slider or switch below a checklist item that asks the learner to change a setting. It shows the setting's
  // value at the playhead. During a drag it shows the value under the thumb, which takes effect on release.
  import type { Lang } from '../base/lang.ts';
  import { SETTING_MESSAGES, settingText } from '../player/settingMessages.ts';
  import { nearestPosition, scaleOf } from './settingScales.ts';
  import { lessonState } from './state.svelte.ts';

  interface Props {
    /** The name of the setting, such as "electionMs". */
    setting: string;
    /** The setting's value in the cluster, such as "600 1200". */
    value: string;
    servers: number;
    lang: Lang;
  }
  let { setting, value, servers, lang }: Props = $props();

  const m = $derived(SETTING_MESSAGES[lang]);
  const scale = $derived(scaleOf(setting, servers));
  /** The value that the learner has chosen, until the cluster has accepted or refused it. */
  let chosen = $state<string>();
  const shown = $derived(chosen ?? value);
  const text = $derived(settingText(m, `set ${setting} ${shown}`));

  function preview(position: number): void {
    // A drag that ends where it began fires no change event, so nothing would clear a value chosen at that position.
    chosen = position === nearestPosition(scale, value) ? undefined : scale[position];
  }

  async function apply(newValue: string): Promise<void> {
    chosen = newValue;
    await lessonState.playerControls?.act(`set ${setting} ${newValue}`);
    // With the keyboard, the learner may already have chosen the next value.
    if (chosen === newValue) chosen = undefined;
  }
</script>

<label class={['control', { slider: scale.length > 0 }]}>
  <span>{text}</span>
  {#if scale.length > 0}
    <input
      type="range"
      max={scale.length - 1}
      value={nearestPosition(scale, shown)}
      aria-label={m.set[setting]}
      aria-valuetext={text}
      oninput={(e) => preview(e.currentTarget.valueAsNumber)}
      onchange={(e) => apply(scale[e.currentTarget.valueAsNumber]!)}
    >
  {:else}
    <input
      type="checkbox"
      checked={shown === 'true'}
      aria-label={m.set[setting]}
      onchange={(e) => apply(String(e.currentTarget.checked))}
    >
  {/if}
</label>

<style>
  .control {
    flex-basis: 100%;
    display: flex;
    align-items: center;
    justify-content: space-between;
    min-block-size: 44px;
    padding: 0.3rem 0.8rem;
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
    font-weight: 600;
    font-variant-numeric: tabular-nums;
    cursor: pointer;
  }
  .slider {
    display: block;
  }
  input {
    inline-size: 24px;
    block-size: 24px;
    cursor: pointer;
  }
  .slider input {
    display: block;
    inline-size: 100%;
    block-size: 44px;
  }
</style>
