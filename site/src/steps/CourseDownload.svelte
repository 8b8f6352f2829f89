<script lang="ts">
  // The finale's card that downloads the learner's Raft in the layout of one year of MIT's course.
  import { download } from '../base/download.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { toZip } from '../workbench/folder.ts';
  import { convertForCourse } from './course.ts';
  import type { Course } from './exercises.ts';
  import { exerciseMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    courses: Course[];
    files: Files;
    /** Whether the code has passed all exams. */
    isProven: boolean;
  }
  let { lang, courses, files, isProven }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  let chosen = $state(0);
  const course = $derived(courses[chosen]!);
  const converted = $derived(convertForCourse(course, files));

  function save(): void {
    download(`raft-${course.name}.zip`, toZip(converted), 'application/zip');
  }
</script>

<div class="card">
  <h3>{t.toCourse}</h3>
  <p>{t.mayForbid}</p>
  {#if !isProven}
    <p><b>{t.unproven}</b></p>
  {/if}
  <p class="row">
    <select aria-label={t.courseYear} bind:value={chosen}>
      {#each courses as { name }, i (name)}
        <option value={i}>{name}</option>
      {/each}
    </select>
    <button type="button" class="btn" onclick={save}>{t.downloadForYear}</button>
  </p>
  <p class="how">{t.unpack(Object.keys(converted).sort())}</p>
</div>

<style>
  h3 {
    font-size: var(--s3);
  }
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
