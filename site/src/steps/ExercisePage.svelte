<script lang="ts">
  // One step at a time: its task, its gap in the editor with the verdict below, and the learner's cluster.
  import { onMount, tick, untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { inline } from '../lesson/inlineMarkdown.ts';
  import type { Stop } from '../lesson/curriculum.ts';
  import Desk from '../workbench/CodingLayout.svelte';
  import { Drafts } from '../workbench/drafts.svelte.ts';
  import { isGiven } from '../workbench/folder.ts';
  import LiveCluster from '../workbench/LiveCluster.svelte';
  import { GOALS } from '../workbench/labs.ts';
  import { codeMessages } from '../workbench/messages.ts';
  import Races from '../workbench/Races.svelte';
  import Writing from '../workbench/EditorPane.svelte';
  import Files from './DraftMenu.svelte';
  import Finale from './Finale.svelte';
  import { LATER, stepAt } from './folder.ts';
  import { focusOn } from './gapExtension.ts';
  import { stepMessages } from './messages.ts';
  import Survived from './ExamSummary.svelte';
  import { Stepper } from './pageState.svelte.ts';
  import type { Path, Step } from './exercises.ts';
  import Task from './ExerciseText.svelte';
  import Verdict from './ExerciseVerdict.svelte';

  let { lang, path, route }: { lang: Lang; path: Path; route: Stop[] } = $props();
  const m = $derived(codeMessages(lang));
  const t = $derived(stepMessages(lang));

  let desk: Desk;
  let result: HTMLElement;

  // svelte-ignore state_referenced_locally
  const stepper = new Stepper(lang, path, route, {
    showPane: (pane) => desk.show(pane),
    showResult: () => result.scrollIntoView({ block: 'nearest' }),
  });
  const { bench, drafts, stops, last } = stepper;
  const { downloads, grading } = bench;
  const { stop, step, exam, earlier, skipped, next, finale, hasFinale, focused } = $derived(stepper);
  const { checked, fresh, passed, suspects, script, resting, sceneless } = $derived(stepper);
  const { number } = $derived(step);

  const startFresh = $derived(step.solution && earlier.length > 0 ? () => stepper.startFresh() : undefined);
  const listed = $derived(
    [
      ...stops.map((s) => ({ name: s.name, title: titleOf(s) })),
      ...(hasFinale ? [{ name: 'finale', title: t.finale }] : []),
    ].map((s) => ({ ...s, href: `#${s.name}` })),
  );

  function titleOf(s: Stop): string {
    const label = s.kind === 'exam' ? s.label + t.colon : `${s.step}. `;
    return (stepper.isDone(s) ? '✓ ' : '') + label + s.title;
  }

  /** Moves the keyboard focus between two selectors. If the learner has put it elsewhere, it stays there. */
  async function moveFocus(from: string, to: string): Promise<void> {
    await tick();
    if (document.activeElement?.matches(from))
      document.querySelector<HTMLElement>(`.desk ${to}`)?.focus({ preventScroll: true });
  }

  onMount(() => {
    stepper.noteLabParts();
    void stepper.openAddress();
  });
  // The finale is nothing without its cluster, so it starts on phones too.
  $effect(() => {
    if (finale && downloads.deferred) untrack(() => bench.fetchCompiler());
  });
  // The search for data races would delay the scene that follows a pass, so it starts after that.
  $effect(() => {
    if (passed && (stepper.acting || sceneless)) untrack(() => grading.findRaces(grading.verdict!));
  });
  // After a pass, the keyboard focus goes to "Next", also from the editor.
  $effect(() => {
    if (passed) void moveFocus('body, .cm-content', '.next');
  });
  // A scene's question takes the focus. Its button disappears once it is pressed, so the focus then moves on.
  $effect(() => {
    if (!(passed || finale)) return;
    if (resting?.state === 'asking') void moveFocus('body, .next, .finale > .text', '.prompt .now');
    else if (resting || (passed && sceneless)) void moveFocus('body, .finale > .text', ':is(a, button).now');
  });
  $effect(() => {
    if (!focused) return;
    const refused = () => (stepper.notice = stepper.wholeFile ? t.keepMarks : t.onlyGap);
    const focus = {
      step: focused.number,
      folded: !stepper.wholeFile,
      hidden: t.hidden,
      unfold: () => (stepper.wholeFile = true),
      refused,
    };
    untrack(() => bench.editor.extend(focusOn(focus)));
  });
  $effect(() => {
    const [{ director }, now] = [bench, script];
    if (now) untrack(() => director?.direct(now, drafts.files));
  });
</script>

<svelte:head>
  <title>{finale ? (drafts.received ? t.theirRaft : t.built) : t.title} | raftlab</title>
</svelte:head>
<svelte:window
  onhashchange={() => stepper.openAddress()}
  onstorage={(e) => {
    if (Drafts.concerns(e.key)) stepper.reloadDrafts();
  }}
/>

<Desk
  bind:this={desk}
  {lang}
  class={['stepper', { finale }]}
  data={{ ended: grading.ended }}
  stops={finale && drafts.received ? [] : listed}
  kind={t.step}
  at={finale ? 'finale' : stop.name}
  onopen={(name) => stepper.openNamed(name)}
  without={finale ? 'write' : undefined}
  text={finale ? ending : task}
  write={code}
>
  {#snippet cluster()}
    <LiveCluster
      {lang}
      {bench}
      files={drafts.files}
      waits={grading.stage !== ''}
      retries={finale}
      preview={stepper.preview}
      fixed={script?.asks}
      onward={passed ? undefined : onward}
    />
  {/snippet}
</Desk>

{#snippet onward()}
  {#if finale}
    <button type="button" onclick={() => stepper.playFinale()}>{t.again}</button>
  {:else}
    <a class="btn next" class:now={!stepper.hasQuestions} href={next.href}>{t.next(next.label)}</a>
  {/if}
{/snippet}

{#snippet ending()}
  {#if drafts.unsaved}
    <p class="told bad">{m.notSaved}</p>
  {/if}
  {#key drafts.received}
    <Finale
      {lang}
      {path}
      files={drafts.files}
      draft={drafts.at}
      received={drafts.received !== undefined}
      {resting}
      open={stepper.openExams}
      code="#{stops[0]!.name}"
      onsave={() => stepper.saveZip()}
      onown={() => stepper.openOwn()}
    />
  {/key}
{/snippet}

<!-- A task's text refers to its problem. -->
{#snippet formerProblem(of: Step)}
  <p class="former">{t.before}{@html inline(of.problem)}</p>
{/snippet}

{#snippet task()}
  <p class="kind">
    {exam ? stop.label : t.stepOf(number, path.steps.length)}{stepper.isDone(stop) ? ' ✓' : ''}
  </p>
  <h2>{stop.title}</h2>
  {#if skipped}
    <p class="skipped">
      {t.skipped} <a href="#{skipped.name}">{skipped.number}. {skipped.title}</a>
      {#if startFresh}
        <button type="button" class="link" onclick={startFresh}>{t.fresh}</button>
      {/if}
    </p>
  {/if}
  {#if exam && focused && (suspects.length > 0 || checked?.blamed?.step)}
    <h3>{focused.number}. {focused.title}</h3>
    {@render formerProblem(focused)}
    {#key focused}
      <Task {lang} step={focused} />
    {/key}
  {:else if exam}
    {#if passed}
      <p>{t.examOver}</p>
    {:else if stop === last && hasFinale && !checked && !grading.stage}
      <p>{t.examTask}</p>
      <p>{@render onward()}</p>
    {:else}
      <p><b>{t.examProblem}</b>{t.examTask}</p>
    {/if}
    <p class="kind">{t.examParts}</p>
    {#each stepper.parts as part (part)}
      <p>
        <a href="../code/{part}/" target="_blank" rel="noopener" title={t.newTab}>{GOALS[part]![lang]}</a>
      </p>
    {/each}
  {:else}
    {#if script?.asks}
      {@render formerProblem(step)}
    {:else}
      <p class="problem">{@html inline(step.problem)}</p>
    {/if}
    {#key step}
      <Task {lang} {step} />
    {/key}
  {/if}
  {#if earlier.length > 0}
    <details class="rules">
      <summary>{t.rules}</summary>
      <ol>
        {#each earlier as s (s.name)}
          <li>
            {@html inline(s.rule)}
            <button type="button" class="link" onclick={() => stepper.showGap(s, true)}>
              {s.file.replace('raft/', '')}
            </button>
          </li>
        {/each}
      </ol>
      <a href="https://raft.github.io/raft.pdf" target="_blank" rel="noopener" title={t.newTab}>{t.paper}</a>
    </details>
  {/if}
{/snippet}

{#snippet code()}
  <Writing {bench} label={passed ? '' : t.check}>
    {#snippet origin({ file = '', line = 0 })}
      {@const of = stepAt(path.steps, drafts.files, file, line)}
      {#if of && (exam || of !== step)}
        <a class="origin" href="#{of.name}">{t.errorIn(of.number, of.title)}</a>
      {/if}
    {/snippet}
    {#snippet bar()}
      <select aria-label={m.file} value={bench.shown} onchange={(e) => bench.show(e.currentTarget.value)}>
        {#each Object.keys(drafts.files).filter(
          (f) => f === bench.shown || (!isGiven(f) && f !== LATER),
        ) as file (file)}
          <option value={file}>{file.replace('raft/', '')}</option>
        {/each}
      </select>
      {#if !exam && (focused !== step || bench.shown !== step.file)}
        <button type="button" class="link" onclick={() => stepper.showGap(step, true)}>
          {t.back(number)}
        </button>
      {/if}
      <label class="aside"><input type="checkbox" bind:checked={stepper.wholeFile}> {t.whole}</label>
      <Files
        {lang}
        {drafts}
        onchoose={(draft) => stepper.chooseDraft(draft)}
        onsave={() => stepper.saveZip()}
        onopen={(zip) => stepper.openZip(zip)}
        onfresh={startFresh}
      />
    {/snippet}
    <div role="status" bind:this={result}>
      {#if drafts.received}
        <p class="told">
          {t.received}
          <button type="button" class="link" onclick={() => stepper.openOwn()}>{t.ownCode}</button>
        </p>
      {/if}
      {#if drafts.unsaved}
        <p class="told bad">{m.notSaved}</p>
      {/if}
      {#if stepper.notice}
        <p class="told">{stepper.notice}</p>
      {/if}
      {#if checked?.blamed}
        {@const { blamed } = checked}
        <Verdict
          {lang}
          {blamed}
          steps={path.steps}
          open={exam ? 0 : number}
          searching={checked.searching ?? false}
          old={!fresh}
          {suspects}
          {focused}
          ongo={(of, line) => stepper.showGap(of, true, line)}
          onwatch={blamed.cluster && (() => stepper.watch(blamed.cluster!))}
        />
      {:else if passed}
        <div class="card passed">
          <h2>{drafts.received ? t.receivedPassed : exam ? t.examPassed : t.passed(number)}</h2>
          <p class="onward">
            {@render onward()}
            {#if !exam && !sceneless && resting?.state !== 'done'}
              {t.tryIt}
            {/if}
          </p>
          {#if exam}
            <Survived {lang} result={checked!.result!} />
          {/if}
        </div>
        <Races {lang} check={grading.races} ongo={(file, line) => stepper.showLine(file, line)} />
      {/if}
    </div>
  </Writing>
{/snippet}

<style>
  :global(.stepper .clock) {
    display: none;
  }
  /* One function leaves room for larger code. */
  :global(.stepper) {
    --code-size: clamp(0.78rem, 1vw, 1.05rem);
  }
  .origin {
    display: block;
    font-weight: 650;
  }
  .onward {
    display: flex;
    flex-wrap: wrap;
    gap: 0.3rem 0.8rem;
    align-items: center;
    padding-block: 0.3rem 0.2rem;
  }
  h3,
  .problem {
    margin: 0 0 0.7rem;
    font-size: var(--s3);
    font-weight: 600;
    line-height: 1.35;
  }
  .skipped {
    padding: 0.5rem 0.7rem;
    background: var(--now-soft);
    border-radius: 8px;
    font-size: var(--s1);
  }
  .skipped .link {
    display: block;
    min-block-size: 24px;
    font-weight: 650;
  }
  .rules {
    font-size: var(--s1);
  }
  .former,
  summary {
    color: var(--quiet);
  }
  ol {
    padding-inline-start: 1.4rem;
  }
</style>
