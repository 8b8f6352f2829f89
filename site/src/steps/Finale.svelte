<script lang="ts">
  // The text pane of the finale, which follows the last exercise. In the finale, a guided scenario asks the user to
  // crash the leader, split the network and cut the power. This pane checks off these three trials, and shows the
  // offers that the terminal's finale has too, such as running the code as real processes. A visitor who opens a share
  // link sees the finale too, with different texts.
  import { announce } from '../base/announce.ts';
  import { copyText } from '../base/clipboard.ts';
  import type { Lang } from '../base/lang.ts';
  import type { Files } from '../grader/api.ts';
  import { renderInlineMarkdown } from '../lesson/inlineMarkdown.ts';
  import type { ScenarioRunner } from '../livecluster/guidedScenario.svelte.ts';
  import CourseDownload from './CourseDownload.svelte';
  import type { ExerciseSet, Offer } from './exercises.ts';
  import FinaleVerdict from './FinaleVerdict.svelte';
  import type { FinaleTests } from './finaleTests.svelte.ts';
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
    heading: string;
    /** The number of lines that the learner wrote. */
    lineCount: number;
    /** Whether the cluster runs `files`. */
    isRunning: boolean;
    /** Whether the learner passed an exam only with its rewrite. */
    hasUntestedExams: boolean;
    tests: FinaleTests;
    /** Checks the code in the editor, which shows the details of a failure. */
    oncheck: () => void;
    /** The URL that opens the code in the editor. */
    codeHref: string;
    /** Downloads the code as a zip. */
    onsave: () => void;
    /** A problem with that download, or ''. */
    notice: string;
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
    heading,
    lineCount,
    isRunning,
    hasUntestedExams,
    tests,
    oncheck,
    codeHref,
    onsave,
    notice,
    onown,
  }: Props = $props();

  const t = $derived(exerciseMessages(lang));
  const words = $derived(exerciseSet.finale);
  /** Code that doesn't compile can be neither played with nor taken anywhere. */
  const isUsable = $derived(isShared || tests.verdict?.status !== 'noBuild');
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

  let isDownloaded = $state(false);

  function downloadToRun(): void {
    onsave();
    isDownloaded = true;
  }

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
    announce(link ? `${t.link} ${shareStatus}` : shareStatus);
  }
</script>

{#snippet describe({ title, text }: Offer)}
  <h3>{title}</h3>
  <p>{@html renderInlineMarkdown(text)}</p>
{/snippet}

{#snippet downloadNotice()}
  {#if notice}
    <p><b>{notice}</b></p>
  {/if}
{/snippet}

<header>
  <p class="kind">{isShared ? t.fromLink : t.finale}</p>
  <h2>{heading}</h2>
  {#if isShared}
    <p>{t.whatRaftIs}</p>
  {:else}
    {#if isUsable}
      <p>{lineCount > 0 ? t.youWrote(lineCount) : ''}{isRunning ? t.underFire : t.aboutToRun}</p>
    {/if}
    <FinaleVerdict {lang} {words} {tests} {hasUntestedExams} {oncheck} />
  {/if}
</header>
<ol class="trials" hidden={!isUsable}>
  {#each t.trials as trial, i (trial)}
    <li class={{ survived: i < survivedCount }} aria-current={i === survivedCount ? 'step' : undefined}>
      <span>{i < survivedCount ? '✓' : i + 1}</span>
      {trial}
    </li>
  {/each}
</ol>
{#if isShared}
  <p class="row">
    <a href={codeHref}>{t.readCode}</a>
    <button type="button" class="link" onclick={onsave}>{t.download}</button>
  </p>
  {@render downloadNotice()}
  <div class="card">
    <h3>{t.yourTurn}</h3>
    <p>{t.invitation(exerciseSet.steps.length)}</p>
    <p class="row">
      <button type="button" class={['btn', { now: finished }]} onclick={onown}>{t.writeOwn}</button>
      <a href="../">{t.learnFirst}</a>
    </p>
  </div>
{:else if isUsable}
  <div class="card">
    {@render describe(words.run)}
    <p class="row">
      <button type="button" class={['btn', { now: finished && !isDownloaded }]} onclick={downloadToRun}>
        {t.download}
      </button>
      <span class="command">{words.runCommand}</span>
    </p>
    <p>{t.thenRun}</p>
    {@render downloadNotice()}
  </div>
  <div class="card">
    {@render describe(words.keyValue)}
    <p class="row">
      <a class={['btn', { now: finished && isDownloaded }]} href="../code/service/#steps-{draft}"
        >{t.toLab}</a
      >
    </p>
  </div>
  <p class="row">
    <button type="button" class="btn" onclick={share}>{t.share}</button>
    <a href={codeHref}>{t.readCode}</a>
  </p>
  <p>
    {#if link}
      <a href={link}>{t.link}</a>
    {/if}
    {shareStatus}
  </p>
  <div class="card">
    {@render describe(words.again)}
    <p>{t.startOver}</p>
    <p class="row"><a class="btn" href="../code/election/">{t.toRaftLab}</a></p>
  </div>
  <div class="card">
    {@render describe(words.course)}
    <CourseDownload {lang} {exerciseSet} {files} {tests} />
  </div>
{/if}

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
  .command {
    font-family: var(--mono);
    font-size: var(--s3);
    font-weight: 700;
    user-select: all;
  }
  /* On a phone, the cluster is placed between the heading and the rest of the text. */
  @media (max-width: 36rem) {
    :global(.workspace .desk.finale[data-pane]) {
      grid-template-areas: "stops" "panes" "cluster";
      grid-template-rows: none;
      grid-template-columns: minmax(0, 1fr);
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
