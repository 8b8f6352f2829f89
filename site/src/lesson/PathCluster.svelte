<script lang="ts">
  // The cluster view of the short path. A LessonCluster belongs to one lesson, so this component replaces it whenever
  // the learner turns to a page of another lesson.
  import { onMount } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import LessonCluster from './LessonCluster.svelte';
  import type { Lesson } from './scenarios.ts';
  import { lessonState } from './state.svelte.ts';

  interface Props {
    /** The lessons on the path, in order, by the names of their folders. */
    lessons: Record<string, Lesson>;
    stories: Record<string, string[]>;
    lang: Lang;
  }
  let { lessons, stories, lang }: Props = $props();

  let ready = $state(false);
  onMount(() => {
    ready = true;
  });
  const name = $derived((ready && lessonState.pageLesson) || Object.keys(lessons)[0]!);
</script>

{#key name}
  <LessonCluster {name} lesson={lessons[name]!} {stories} {lang} />
{/key}
