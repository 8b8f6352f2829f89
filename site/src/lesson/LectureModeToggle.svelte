<script lang="ts">
  // A checkbox on the list of lessons, with which teachers add a "Present" button to every lesson.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { isLectureModeEnabled, setLectureMode } from './lectureMode.ts';
  import { lessonMessages } from './messages.ts';

  let { lang }: { lang: Lang } = $props();

  const m = $derived(lessonMessages(lang));
  /** The stored setting. It is undefined until the component is mounted. */
  let enabled = $state<boolean>();
  onMount(() => {
    enabled = isLectureModeEnabled();
  });
</script>

<label>
  <input
    type="checkbox"
    checked={enabled}
    disabled={enabled === undefined}
    onchange={(e) => setLectureMode(e.currentTarget.checked)}
  >
  {m.offerPresent}
</label>

<style>
  label {
    display: flex;
    gap: 0.6rem;
    align-items: baseline;
    margin-block-end: 1.5rem;
    accent-color: var(--ink);
  }
</style>
