// Keeps the reader's place in the article.
import { ARTICLE_ID } from '../lesson/curriculum.ts';
import { ProgressStore } from '../progress/progress.ts';
import { loadArticlePlace, saveArticlePlace } from './lastLocation.ts';

/** Scrolls to the section at which the reader stopped, and from then on stores the section that they are reading. */
export function keepReadingPlace(article: Element): void {
  // After a reload or the Back button, the browser restores the exact position.
  const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  if (!location.hash && navigation?.type === 'navigate')
    document.getElementById(loadArticlePlace())?.scrollIntoView();

  const parts = [
    ...article.querySelectorAll('.opening > :is(header, section), :scope > :is(section, .exercise)'),
  ];
  const onRead = (part: Element): void => {
    // The last section only introduces the exercise. A reader who gets there starts at the top the next time. A jump
    // to it, such as with the End key, doesn't count.
    const isLast = parts.slice(-2).includes(part);
    if (isLast && loadArticlePlace() !== parts.at(-3)!.id) return;
    saveArticlePlace(isLast ? '' : part.id);
    if (isLast) new ProgressStore(() => localStorage).add(new Set([ARTICLE_ID]));
  };
  // The reader's eyes are on a line in the upper part of the window. The delay skips the sections that a jump passes.
  let timer: ReturnType<typeof setTimeout>;
  const observer = new IntersectionObserver(
    (entries) => {
      const entry = entries.findLast((e) => e.isIntersecting);
      if (!entry) return;
      clearTimeout(timer);
      timer = setTimeout(onRead, 300, entry.target);
    },
    { rootMargin: '-40% 0px -59%' },
  );
  for (const part of parts) observer.observe(part);
}
