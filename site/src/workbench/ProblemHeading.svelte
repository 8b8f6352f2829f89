<script lang="ts">
  // The heading above an explained failure, such as "TestBackup3B failed (same step in 5 more tests)". The check's
  // message follows in the explanation.
  import type { Lang } from '../base/lang.ts';
  import type { ReportProblem } from '../grader/api.ts';
  import { codeMessages } from './messages.ts';
  import { problemOf } from './testRows.ts';

  interface Props {
    lang: Lang;
    problems: ReportProblem[];
    /** The explained test, as "part/test". */
    test: string | undefined;
  }
  let { lang, problems, test }: Props = $props();
  const m = $derived(codeMessages(lang));
  const row = $derived(problemOf(problems, test));
</script>

{#if row && test}
  <p class="problem-heading">
    {#if row.tests[0] === test}
      <b>{m.failureLabel(row.name ?? test)}</b>{row.note && !row.isNoteRepeated
        ? m.problemTitle(row.note[lang])
        : ''}
      {row.effect ? m.problemEffect(row.effect[lang]) : ''}
    {:else}
      <!-- The row's sentence is about another test. -->
      <b>{m.failureLabel(test)}</b>
    {/if}
  </p>
{/if}

<style>
  p {
    overflow-wrap: anywhere;
  }
</style>
