// Tests when scrolling changes the reader's place in the article, and when it finishes the article.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadArticlePlace } from '../../src/home/lastLocation.ts';
import { keepReadingPlace } from '../../src/home/readingPlace.ts';
import { ARTICLE_ID } from '../../src/lesson/curriculum.ts';
import { ProgressStore } from '../../src/progress/progress.ts';
import { fakeBrowser } from './fakeBrowser.ts';

test('only a reader who comes from the section before the last finishes the article', (t) => {
  fakeBrowser();
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const parts = ['log', 'summary', 'write-it', ''].map((id) => ({ id }));
  let notify: (entries: object[]) => void;
  Object.assign(globalThis, {
    location: { hash: '' },
    IntersectionObserver: class {
      constructor(callback: typeof notify) {
        notify = callback;
      }
      observe(): void {}
    },
  });
  keepReadingPlace({ querySelectorAll: () => parts } as unknown as Element);

  /** Scrolls through the parts, and stops at the last one. Returns the place, and whether the article is finished. */
  function scroll(...indexes: number[]): [string, boolean] {
    for (const i of indexes) notify([{ isIntersecting: true, target: parts[i] }]);
    t.mock.timers.tick(1000);
    return [loadArticlePlace(), new ProgressStore(() => localStorage).all.done.has(ARTICLE_ID)];
  }
  assert.deepEqual(scroll(0), ['log', false]);
  assert.deepEqual(scroll(1, 2, 3), ['log', false], 'the End key passes the other sections');
  assert.deepEqual(scroll(2), ['log', false]);
  assert.deepEqual(scroll(1), ['summary', false]);
  assert.deepEqual(scroll(2), ['', true]);
});
