// Shows the question to which a link such as #question-why-odd leads. The review's "Look it up" is such a link.
import { focusText } from '../base/focusText.ts';
import { showAnswer } from '../base/showAnswer.ts';

/**
 * Focuses the question that the URL's fragment names, if any, and keeps it in view until the learner's first input.
 * Scrolling once isn't enough, because the story and the tasks above the question grow while the lesson loads.
 */
export function showLinkedQuestion(): void {
  const prompt = document.getElementById(location.hash.slice(1));
  const question = prompt?.closest<HTMLElement>('.question');
  if (!question) return;
  focusText(question);

  const observer = new ResizeObserver(() => void showAnswer(() => [question, prompt]));
  observer.observe(question.closest('.lesson-scene')!);
  observer.observe(question.closest('.text')!);
  for (const type of ['pointerdown', 'keydown', 'wheel'])
    addEventListener(type, () => observer.disconnect(), { once: true, capture: true, passive: true });
}
