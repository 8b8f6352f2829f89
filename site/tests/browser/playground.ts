// Helpers that drive the playground and the player, the component that animates a run.
import type { Page } from 'playwright-core';
import { ENGINE_VERSION, encodeLink } from '../../src/cluster/share.ts';
import { runNative } from '../unit/engine.ts';

export const player = '.raftlab-player';
export const script = 'raftlab-cluster 1\nkind raft\nservers 5\nclients 1\nseed 1\nuntil 1000000\n';
export const { hash } = runNative(script);
/** The URL fragment of a share link to a new cluster of five servers and one client. */
export const startLink = await encodeLink({ engine: ENGINE_VERSION, hash, script });

/** Navigates to a share link's fragment without a reload, and waits until a new player replaces the old one. */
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

/** Opens or closes the player's menu, which contains the speed and jump controls. */
const showMenu = (page: Page, open: boolean): Promise<void> =>
  page.locator('details.more').evaluate((menu, open) => {
    (menu as HTMLDetailsElement).open = open;
  }, open);

/** Jumps to the next event of a kind, such as 'elected'. If necessary, the player simulates until it occurs. */
export async function jumpToEvent(page: Page, kind: string): Promise<void> {
  const before = await page.textContent('.clock');
  await showMenu(page, true);
  await page.locator('select.jump').selectOption(kind, { force: true });
  await page.waitForFunction((old) => document.querySelector('.clock')!.textContent !== old, before);
}

/** Sets the playback speed: 'slow', 'normal', 'fast', or '0.1', '1' or '10' virtual seconds per second. */
export async function setPace(page: Page, pace: string): Promise<void> {
  await showMenu(page, true);
  await page.locator('select.pace').selectOption(pace, { force: true });
  await showMenu(page, false); // the open menu would cover other controls
}

/** Selects a server, and expands its menu to show all actions. */
export async function selectServer(page: Page, node: number): Promise<void> {
  await page.keyboard.press('Escape');
  await page.focus(`[data-node="${node}"]`);
  await page.keyboard.press('Enter');
  const more = page.getByRole('button', { name: 'More actions' });
  if ((await more.getAttribute('aria-expanded')) === 'false') await more.click();
}
