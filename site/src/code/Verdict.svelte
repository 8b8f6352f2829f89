<script lang="ts">
  import { download } from '../base/download.ts';
  // The result's pane: how far a grading is, what it found, and what to do with it.
  import type { Lang } from '../base/lang.ts';
  import type { Finding, Lab, Text } from '../grader/api.ts';
  import type { Director } from '../stage/director.svelte.ts';
  import type { Grading } from '../workbench/grading.svelte.ts';
  import { PARTS } from '../workbench/labs.ts';
  import type { CodeMessages } from '../workbench/messages.ts';
  import Problems from '../workbench/Problems.svelte';
  import Results from './Results.svelte';
  import { submission } from './submission.ts';

  interface Props {
    m: CodeMessages;
    lang: Lang;
    grading: Grading;
    director: Director | undefined;
    /** Shows the moment after a record of the test on the stage. */
    onmoment: (record: number) => void;
    lab: Lab | undefined;
    /** The page's lab and part. */
    home: string;
    part: string;
    /** The folder's version, which may be newer than what was graded. */
    version: number;
    /** What the lab's checks suspect in this version. */
    findings: readonly Finding[];
    ongo: (file: string, line: number) => void;
    onrun: (test: string, seed: number) => void;
  }
  let { m, lang, grading, director, onmoment, lab, home, part, version, findings, ongo, onrun }: Props =
    $props();

  const { stage, done, total, runs, verdict, graded, trouble, hunted } = $derived(grading);
  const titles = $derived(
    new Map<string, Text>(
      (lab?.parts ?? []).flatMap((p) => p.tests.map((t) => [`${p.name}/${t.name}`, t.title] as const)),
    ),
  );
  $effect(() => {
    const of = verdict;
    void of?.review().then(() => grading.findRaces(of));
  });
  const inRace = (f: Finding): boolean =>
    grading.races?.races.some((r) => r.shared?.some((p) => p.file === f.file && p.line === f.line)) ?? false;
  /** Those in the code that was graded, except for what a data race shows. */
  const warnings = $derived(verdict && graded?.version === version ? findings.filter((f) => !inRace(f)) : []);
  const finished = $derived(verdict && grading.finished(part, lab));
  /** The part that follows, also in the next lab. */
  const next = $derived.by(() => {
    const all = Object.values(PARTS).flat();
    return all[all.indexOf(part) + 1];
  });
  const command = $derived(
    [
      'grade',
      home === 'raft' ? '' : `--lab ${home}`,
      verdict?.result.raft === 'reference' ? '--raft reference' : '',
      part,
      `${home}/`,
    ]
      .filter(Boolean)
      .join(' '),
  );
</script>

{#if stage}
  <p class="fetch" role="status">
    {grading.doing}
    <progress max={total || 1} value={total ? done : undefined}></progress>
  </p>
{/if}
{#if trouble}
  <div class="told bad failed" role="alert">
    <p><strong>{trouble.head}</strong></p>
    {#if trouble.text}
      <pre>{trouble.text}</pre>
    {/if}
    {#each trouble.problems as p (p)}
      <p>{p.file ? `${p.file}:${p.line ?? 1}: ` : ''}{p.reason[lang]}</p>
    {/each}
  </div>
{/if}
{#if hunted?.found}
  {@const { found } = hunted}
  <details>
    <summary>{m.huntFound(found.scenario, found.actionsBefore, found.actions)}</summary>
    <pre class="script">{found.script.replace(/^#.*\n+/gm, '')}</pre>
  </details>
{:else if hunted}
  <p>{m.huntNothing(hunted.scenarios)}</p>
{/if}
{#if verdict && graded && 'files' in graded.subject && graded.version !== version}
  <p class="told">{m.stale}</p>
{/if}
{#if runs.length}
  <section aria-label={m.parts}>
    <Results
      {lang}
      {runs}
      outcomes={grading.outcomes}
      traces={grading.traces}
      {verdict}
      earlyCause={grading.earlyCause}
      warnings={warnings.length + (grading.races?.races.length ?? 0)}
      races={grading.races}
      {titles}
      {ongo}
      {onrun}
      {director}
      {onmoment}
    />
    <Problems {lang} problems={[]} findings={warnings} fixes={[]} onfix={() => undefined} {ongo} />
    {#if hunted}
      <!-- A scenario has no points to hand in. -->
    {:else if verdict && graded && 'files' in graded.subject}
      {@const { files } = graded.subject}
      <p class="actions">
        <button
          title={m.submissionTitle}
          onclick={() => download('submission.json', submission(verdict.result, files), 'application/json')}
        >
          {m.submission}
        </button>
        {#if graded.version !== version}
          <small>{m.submissionStale}</small>
        {/if}
      </p>
    {:else if verdict}
      <p><small>{m.onlyWasm}</small></p>
    {/if}
    {#if finished}
      <p>{m.partDone(finished.title[lang] ?? part)} {m.cli}</p>
      <pre><code>{command}</code></pre>
      {#if next}
        <p><a class="btn main" href="../{next}/">{m.nextPart} →</a></p>
      {/if}
    {/if}
  </section>
{/if}
{#if !stage && !trouble && !runs.length && !hunted}
  <p>{m.noResult}</p>
{/if}

<style>
  a {
    display: inline-grid;
    place-items: center;
    text-decoration: none;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 0.6rem;
    align-items: center;
  }
  .failed pre,
  .script {
    white-space: pre-wrap;
  }
  .script {
    font-size: var(--s1);
  }
</style>
