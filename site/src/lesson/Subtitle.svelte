<script lang="ts">
  // Shows the current sentence of a story (a lesson's narrated animation) below the cluster, with one button to pause,
  // continue or replay it. It replaces the player's caption and timeline. A wide screen already shows the sentence next
  // to the cluster, so it shows only the key for the log entries.
  import { type Snippet, tick } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { playerMessages } from '../player/messages.ts';
  import { renderRichText } from './mentions.ts';
  import { lessonMessages } from './messages.ts';
  import { stageMessages } from './stageMessages.ts';
  import { lessonState } from './state.svelte.ts';
  import type { StoryPlayer } from './storyPlayer.svelte.ts';

  interface Props {
    story: StoryPlayer;
    sentences: string[];
    lang: Lang;
    /** Whether the servers have logs. */
    hasLogs: boolean;
    /** The buttons that a phone shows here, because it hides the toolbar during a story. */
    tools: Snippet | undefined;
  }
  let { story, sentences, lang, hasLogs, tools }: Props = $props();

  const PAUSE_ICON = 'M7 5v10M13 5v10';
  const PLAY_ICON = 'M6.5 4.5v11l9-5.5z';
  const REPLAY_ICON = 'M4.5 11a5.6 5.6 0 1 0 1.2-4.6M5 3v4h4';

  const m = $derived(lessonMessages(lang));
  const control = $derived.by(() => {
    if (story.playing) return { label: m.pauseStory, icon: PAUSE_ICON, press: () => story.pause() };
    if (!story.atSentenceEnd) return { label: m.playStory, icon: PLAY_ICON, press: () => story.play() };
    if (story.time === story.end && !lessonState.task)
      return { label: m.runOn, icon: PLAY_ICON, press: runCluster };
    return { label: m.replay, icon: REPLAY_ICON, press: () => story.playSentence(story.current) };
  });

  /**
   * Lets the cluster keep running after the story. The subtitle and its button then disappear, so this function moves
   * the keyboard focus to the player's play button.
   */
  async function runCluster(): Promise<void> {
    lessonState.start();
    await tick();
    document.querySelector<HTMLElement>('.lesson-stage .transport .play')?.focus();
  }
</script>

<div class="subtitle">
  <button type="button" title={control.label} aria-label={control.label} onclick={() => control.press()}>
    <svg viewBox="0 0 20 20" aria-hidden="true"><path d={control.icon} /></svg>
  </button>
  <p>{@html renderRichText(sentences[story.current] ?? '')}</p>
  {#if hasLogs}
    <ul class="key" aria-hidden="true">
      <li class="committed">{playerMessages(lang).entryCommitted}</li>
      <li class="uncommitted">{playerMessages(lang).entryOpen}</li>
      <li>{stageMessages(lang).termKey}</li>
    </ul>
  {/if}
  {#if tools}
    <div class="story-tools">{@render tools()}</div>
  {/if}
</div>
