<script lang="ts">
  // The home page's main button, and the shortcuts below it. The button leads a new visitor to the article, and a
  // returning learner to the item that they should work on next.
  import { href } from '../base/i18n.ts';
  import type { Lang } from '../base/lang.ts';
  import { introMessages } from '../checkout/introMessages.ts';
  import type { CourseItem } from '../lesson/curriculum.ts';
  import { useLearnerProgress } from './learnerProgress.svelte.ts';
  import { curriculumMessages } from './messages.ts';

  interface Props {
    lang: Lang;
    /** The article, lessons, exercises and exams, in their recommended order. */
    curriculum: CourseItem[];
    /** The items outside the curriculum: the parts of the labs, and the cases of the bug clinic. */
    extraItems: CourseItem[];
  }
  let { lang, curriculum, extraItems }: Props = $props();

  const m = $derived(curriculumMessages(lang));
  const learner = useLearnerProgress();
  const target = $derived(learner.nextInCourse(curriculum, extraItems));
  const article = $derived(curriculum[0]!);
  const firstStep = $derived(curriculum.find((item) => item.kind === 'step')!);
</script>

<div class="go" data-ready={learner.ready || undefined}>
  {#if target === 'end'}
    <a href={href(lang, 'code/#labs')}>{m.end} →</a>
    <small>{m.built}<a href={href(lang, 'steps/#finale')}>{m.finale}</a></small>
  {:else if target.kind === 'article'}
    <a href={target.href}>{learner.isReading ? m.readOn : target.title} →</a>
    <small>{learner.isReading ? target.title : m.aboutArticle}</small>
  {:else}
    {const left = $derived(target.ids.filter((id) => !learner.done.has(id)).length)}
    <a href={target.href}>{m.go(target.label)} →</a>
    <small>{target.title}{target.kind === 'lesson' ? m.left(left, target.ids.length) : ''}</small>
  {/if}
</div>
<p class="shortcuts">
  {#if target === article}
    <a href={firstStep.href}>{m.firstGo}</a>
  {:else}
    <a href={article.href}>{article.title}</a>
  {/if}
  <a href={href(lang, 'checkout/')}>{introMessages(lang).title}</a>
</p>
