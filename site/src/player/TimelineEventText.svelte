<script lang="ts">
  // The text of one event in a failure's timeline: a description, and below it the source lines involved and the
  // variables that changed. FailureTimeline and FailureEvidence use it.
  import type { Lang } from '../base/lang.ts';
  import type { Failure } from './decodedRun.ts';
  import { reportMessages } from './reportMessages.ts';

  interface Props {
    lang: Lang;
    step: NonNullable<Failure['steps']>[number];
  }
  let { lang, step }: Props = $props();
  const details = $derived(
    [step.code, step.built && reportMessages(lang).builtAt(step.built), step.changes].filter(Boolean),
  );
</script>

<span>
  {step.what[lang]}
  {#if details.length > 0}
    <small>{details.join(' · ')}</small>
  {/if}
</span>

<style>
  span {
    overflow-wrap: anywhere;
  }
  small {
    display: block;
  }
</style>
