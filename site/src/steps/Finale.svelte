<script lang="ts">
  // The text pane of the finale, which follows the last exercise. In the finale, a guided scenario asks the user to
  // crash the leader, split the network and cut the power. This pane checks off these three trials, and offers to
  // share the code, to take it to a course, or to write it again. A visitor who opens a share link sees the finale
  // too, with different texts.
  import { copyText } from '../base/clipboard.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import type { CourseItem } from '../lesson/curriculum.ts';
  import type { ScenarioRunner } from '../livecluster/guidedScenario.svelte.ts';
  import CourseDownload from './CourseDownload.svelte';
  import type { ExerciseSet } from './exercises.ts';
  import { findGap } from './folder.ts';
  import { encodeFolderLink } from './link.ts';
  import { exerciseMessages } from './messages.ts';
  import { FINALE_SCENARIO } from './scenarios.ts';

  interface Props {
    lang: Lang;
    exerciseSet: ExerciseSet;
    files: Files;
    /** The index of the draft (a stored copy of the learner's code) that the key/value lab should import. */
    draft: number;
    /** Whether the code came from someone else's share link. */
    isShared: boolean;
    /** The runner of the finale's scenario while it is paused at a prompt or at its end. Otherwise undefined. */
    pausedRunner: ScenarioRunner | undefined;
    /** The exams that the learner still has to pass. */
    openExams: CourseItem[];
    /** Whether the exercises' own code has passed all exams. */
    isProven: boolean;
    /** Opens the exam that tests the exercises' code. */
    ontest: () => void;
    /** The URL that opens the code in the editor. */
    codeHref: string;
    /** Downloads the code as a zip. */
    onsave: () => void;
    /** Closes the shared code, so that the visitor can write their own Raft. */
    onown: () => void;
  }
  let {
    lang,
    exerciseSet,
    files,
    draft,
    isShared,
    pausedRunner,
    openExams,
    isProven,
    ontest,
    codeHref,
    onsave,
    onown,
  }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  /** The number of non-blank lines that the learner wrote in all exercises. */
  const lineCount = $derived(
    exerciseSet.steps.flatMap((s) => findGap(s, files)?.code.match(/\S.*/g) ?? []).length,
  );
  const prompts = FINALE_SCENARIO.instructions.flatMap((instruction) =>
    'do' in instruction && instruction.ask ? [instruction.ask.text] : [],
  );

  /**
   * The number of faults that the cluster survived. The scenario prompts the user to inject each fault, and a fault
   * counts as survived when the next prompt appears. The power cut comes last and has two prompts (off and on), so it
   * counts only when the scenario ends.
   */
  let survivedCount = $state(0);
  $effect(() => {
    if (pausedRunner?.state === 'done') survivedCount = t.trials.length;
    else if (pausedRunner?.pendingPrompt)
      survivedCount = Math.min(prompts.indexOf(pausedRunner.pendingPrompt.text), t.trials.length - 1);
  });
  const finished = $derived(survivedCount === t.trials.length);

  let link = $state('');
  let shareStatus = $state('');

  /** Creates a link that contains the code, and tries to copy it to the clipboard. */
  async function share(): Promise<void> {
    const newLink = encodeFolderLink(exerciseSet.skeleton, files).then((fragment) => {
      if (!fragment) throw new RangeError('the code does not fit into a link');
      return new URL(`#${fragment}`, location.href).href;
    });
    const copied = await copyText(newLink);
    link = await newLink.catch(() => '');
    shareStatus = link ? t.shared(copied) : t.tooLong;
  }
</script>

<header>
  <p class="kind">{isShared ? t.fromLink : t.finale}</p>
  <h2>{isShared ? t.theirRaft : isProven ? t.built : t.almostBuilt}</h2>
  <p>{isShared ? t.whatRaftIs : t.underFire(lineCount)}</p>
</header>
{#if !isShared && !isProven}
  <div class="card wrong">
    <p>{t.unproven} {t.onlyCopyTested}</p>
    <p class="row"><button type="button" class="btn" onclick={ontest}>{t.testSteps}</button></p>
  </div>
{/if}
<ol class="trials">
  {#each t.trials as trial, i (trial)}
    <li class:survived={i < survivedCount} aria-current={i === survivedCount ? 'step' : undefined}>
      <span>{i < survivedCount ? '✓' : i + 1}</span>
      {trial}
    </li>
  {/each}
</ol>
<p class="row">
  {#if !isShared}
    <button type="button" class="btn" class:now={finished && !shareStatus} onclick={share}>{t.share}</button>
  {/if}
  <a href={codeHref}>{t.readCode}</a>
  <button type="button" class="link" onclick={onsave}>{t.download}</button>
</p>
<p role="status">
  {#if link}
    <a href={link}>{t.link}</a>
  {/if}
  {shareStatus}
</p>
<div class="card">
  {#if isShared}
    <h3>{t.yourTurn}</h3>
    <p>{t.invitation(exerciseSet.steps.length)}</p>
    <p class="row">
      <button type="button" class="btn" class:now={finished} onclick={onown}>{t.writeOwn}</button>
      <a href="../">{t.learnFirst}</a>
    </p>
  {:else}
    <h3>{t.buildOn}</h3>
    <p>{t.keyValue}</p>
    <p class="row">
      <a class="btn" class:now={finished && shareStatus} href="../code/service/#steps-{draft}">{t.toLab}</a>
    </p>
  {/if}
</div>
{#if !isShared}
  <div class="card">
    <h3>{t.fromScratch}</h3>
    <p>{t.emptySkeleton}</p>
    <p class="row"><a class="btn" href="../code/election/">{t.toRaftLab}</a></p>
  </div>
  <CourseDownload {lang} courses={exerciseSet.courses} {files} {isProven} />
{/if}
{#each isShared ? [] : openExams as exam (exam.name)}
  <p>{t.openExam}<a href="#{exam.name}">{exam.title}</a></p>
{/each}

<style>
  h2 {
    margin: 0 0 0.6rem;
    font-size: clamp(var(--s5), 3vw, 2.5rem);
    line-height: 1.1;
    text-wrap: balance;
    word-break: keep-all;
  }
  h2 + p,
  h3 {
    font-size: var(--s3);
  }
  .trials {
    margin: 1rem 0 1.2rem;
    padding: 0;
    font-size: var(--s3);
  }
  li {
    display: flex;
    gap: 0.7rem;
    align-items: center;
    padding-block: 0.3rem;
  }
  [aria-current] {
    font-weight: 700;
  }
  li span {
    display: grid;
    place-items: center;
    inline-size: 30px;
    block-size: 30px;
    border: 2px solid var(--edge);
    border-radius: 50%;
    font-size: var(--s2);
    font-weight: 700;
  }
  .survived span {
    color: var(--on-now);
    background: var(--now);
    border-color: var(--now);
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem 1rem;
    align-items: center;
    padding-block: 0.3rem;
  }
  /* On a phone, the cluster is placed between the heading and the rest of the text. */
  @media (max-width: 36rem) {
    :global(.workspace .desk.finale[data-pane]) {
      grid-template-areas: "stops" "panes" "cluster";
      grid-template-rows: none;
      grid-auto-rows: max-content;
    }
    :global(.desk.finale > .text) {
      display: contents;
    }
    :global(.desk.finale > .text > :is(ol, p, .card)) {
      margin-inline: 1rem;
    }
    header {
      grid-area: stops / 1 / cluster-start;
      padding: 0.8rem 1rem;
    }
    :global(.desk.finale > .stops) {
      grid-area: auto;
      order: 1;
    }
  }
</style>
