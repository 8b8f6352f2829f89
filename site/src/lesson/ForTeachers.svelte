<script lang="ts">
  // The switch for "Present".
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { lectures, setLectures } from './lectures.ts';
  import { lessonMessages } from './messages.ts';

  let { lang }: { lang: Lang } = $props();

  const m = $derived(lessonMessages(lang));
  let on = $state<boolean>();
  onMount(() => {
    on = lectures();
  });
</script>

<section class="lesson-card not-content" aria-labelledby="teach">
  <h2 class="title" id="teach">{m.forTeachers}</h2>
  <label>
    <input
      type="checkbox"
      checked={on}
      disabled={on === undefined}
      onchange={(e) => setLectures(e.currentTarget.checked)}
    >
    {m.offerPresent}
  </label>
</section>

<style>
  label {
    display: block;
    padding-block: 0.6rem;
  }
</style>
