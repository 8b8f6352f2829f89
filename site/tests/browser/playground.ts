// What the tests of the playground share.
import type { Page } from 'playwright-core';
import { ENGINE_VERSION, encodeLink } from '../../src/cluster/share.ts';
import { runNative } from '../unit/engine.ts';

export const player = '.raftlab-player';
export const script = 'raftlab-cluster 1\nkind raft\nservers 5\nclients 1\nseed 1\nuntil 1000000\n';
export const { hash } = runNative(script);
/** A link to a cluster at its beginning. */
export const startLink = await encodeLink({ engine: ENGINE_VERSION, hash, script });

/** Opens a link in the page that is there, and waits for its cluster. */
export async function openLink(page: Page, link: string): Promise<void> {
  await page.waitForSelector(player);
  await page.evaluate(
    ([to, old]) => {
      document.querySelector(old!)!.classList.add('old');
      history.replaceState(null, '', location.pathname);
      location.hash = to!;
    },
    [link, player],
  );
  await page.waitForSelector(`${player}:not(.old)`);
}

/** Opens or closes the menu with the rarer controls. */
const showMenu = (page: Page, open: boolean): Promise<void> =>
  page.locator('details.more').evaluate((menu, open) => {
    (menu as HTMLDetailsElement).open = open;
  }, open);

/** Goes to the next event of a kind, to which the cluster runs if it has to. */
export async function jumpToEvent(page: Page, kind: string): Promise<void> {
  const before = await page.textContent('.clock');
  await showMenu(page, true);
  await page.locator('select.jump').selectOption(kind, { force: true });
  await page.waitForFunction((old) => document.querySelector('.clock')!.textContent !== old, before);
}

/** Sets how the player plays: slow, normal, fast, or to scale with 0.1, 1 or 10 virtual seconds a second. */
export async function setPace(page: Page, pace: string): Promise<void> {
  await showMenu(page, true);
  await page.locator('select.pace').selectOption(pace, { force: true });
  await showMenu(page, false); // it covers what stands below
}

/** Selects a server and shows everything that can be done to it. */
export async function selectServer(page: Page, node: number): Promise<void> {
  await page.keyboard.press('Escape');
  await page.focus(`[data-node="${node}"]`);
  await page.keyboard.press('Enter');
  const more = page.getByRole('button', { name: 'More actions' });
  if ((await more.getAttribute('aria-expanded')) === 'false') await more.click();
}
