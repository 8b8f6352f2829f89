// The end of a chapter of the steps.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openSite } from '../browser/browser.ts';

test('after a chapter’s exam, the home page continues with the next chapter', async (t) => {
  const site = await openSite({ serviceWorkers: 'block' });
  t.after(() => site.close());
  const { page, errors } = await site.open('steps/#exam-election');
  page.setDefaultTimeout(240_000);
  const button = (name: string) => page.getByRole('button', { name, exact: true });

  await button('Start here from working code').click();
  await page.getByLabel('Step', { exact: true }).selectOption('follow');
  await button('Check').click();
  await button('Next: Exam').click();
  await button('Next: see what still breaks').waitFor();
  assert.deepEqual(errors, []);
  await page.getByRole('link', { name: 'raftlab, home' }).click();
  await page.getByRole('link', { name: 'Continue: Step 10' }).click();
  await page.getByText('between STEP 10 and END 10').waitFor();
});
