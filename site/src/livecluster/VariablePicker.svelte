<script lang="ts">
  // A drop-down list that asks which of the learner's variables holds a piece of Raft state, such as the log.
  // ProgramPlayer uses it, because the live cluster recognizes only variables with conventional names.
  import type { Meaning } from '../grader/api.ts';
  import type { LiveClusterMessages } from './messages.ts';

  interface Props {
    m: LiveClusterMessages;
    /** The piece of Raft state, and the variables that might hold it. `meaning.open` is true until one is chosen. */
    meaning: Meaning;
    /** Called with the chosen option, or with '' for "None of these". */
    onanswer: (option: string) => void;
  }
  let { m, meaning, onanswer }: Props = $props();
</script>

<label>
  {m.questions[meaning.name]}
  <select value={meaning.open ? '?' : meaning.chosen} onchange={(e) => onanswer(e.currentTarget.value)}>
    {#if meaning.open}
      <option value="?" disabled>{m.choose}</option>
    {/if}
    {#each meaning.options as option (option)}
      <option value={option}>{option}</option>
    {/each}
    <option value="">{m.none}</option>
  </select>
</label>

<style>
  label {
    display: flex;
    flex-wrap: wrap;
    gap: 0.2rem 0.6rem;
    align-items: center;
  }
</style>
