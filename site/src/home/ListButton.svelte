<script lang="ts">
  // The main button of "Build" and "Debug". It starts the page's list, or continues with the learner's next item in it.
  import type { Lang } from '../base/lang.ts';
  import type { CourseItem } from '../lesson/curriculum.ts';
  import { useLearnerProgress } from './learnerProgress.svelte.ts';
  import { curriculumMessages } from './messages.ts';

  interface Link {
    href: string;
    label: string;
    /** The text next to the button. */
    note: string;
  }
  interface Props {
    lang: Lang;
    items: CourseItem[];
    /** The button for a learner who hasn't begun the list. */
    start: Link;
    /** The button for a learner who has finished it. */
    end: Link;
  }
  let { lang, items, start, end }: Props = $props();

  const learner = useLearnerProgress();
  const link = $derived.by((): Link => {
    if (!learner.hasBegun(items)) return start;
    const next = learner.nextAmong(items);
    return next ? { href: next.href, label: curriculumMessages(lang).go(next.label), note: next.title } : end;
  });
</script>

<div class="go" data-ready={learner.ready || undefined}>
  <a href={link.href}>{link.label} →</a>
  <small>{link.note}</small>
</div>
