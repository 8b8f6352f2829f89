<script lang="ts">
  // The finale's controls that download the learner's Raft in the layout of one year of MIT's course.
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { toZip } from '../workbench/folder.ts';
  import { convertForCourse } from './course.ts';
  import type { ExerciseSet } from './exercises.ts';
  import type { FinaleTests } from './finaleTests.svelte.ts';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    exerciseSet: ExerciseSet;
    files: Files;
    tests: FinaleTests;
  }
  let { lang, exerciseSet, files, tests }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  const { courses, finale: words } = $derived(exerciseSet);
  let isSaved = $state(false);
  /** Without a verdict, warn only a learner who has already taken the code. */
  const warns = $derived(tests.state === 'failed' || (tests.state !== 'passed' && isSaved));
  let chosen = $state(0);
  const course = $derived(courses[chosen]!);
  const converted = $derived(convertForCourse(course, files));
  const fileNames = $derived(Object.keys(converted).sort().join(t.comma));

  function save(): void {
    download(`raft-${course.name}.zip`, toZip(converted), 'application/zip');
    isSaved = true;
  }
</script>

<p class="row">
  <select aria-label={t.courseYear} bind:value={chosen}>
    {#each courses as { name }, i (name)}
      <option value={i}>{name}</option>
    {/each}
  </select>
  <button type="button" class="btn" onclick={save}>{t.downloadForYear}</button>
</p>
{#if warns}
  <p><b>{words.unproven}</b></p>
{/if}
<p class="how">{words.unpack.replace('%s', () => fileNames)}</p>

<style>
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem;
    align-items: center;
    padding-block: 0.3rem;
  }
  select {
    min-block-size: 44px;
    padding-inline: 0.5rem;
    color: var(--ink);
    background: var(--plate);
    border: 1px solid var(--edge);
    border-radius: 8px;
  }
  .how {
    font-size: var(--s1);
  }
</style>
