// What axe-core finds wrong with a page.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

interface Violation {
  id: string;
  impact: string;
  nodes: { html: string; failureSummary: string }[];
}
interface Axe {
  run(where: object, how: object): Promise<{ violations: Violation[] }>;
}

/** The serious and critical violations. `rules` limits the check to some rules, `where` to a part of the page. */
export async function findAxeViolations(
  page: Page,
  { rules, where }: { rules?: string[]; where?: string } = {},
): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(axe);
  // Starlight's search button has a name that differs from its visible shortcut.
  const part = where ? { include: [where] } : { exclude: ['[data-open-modal]'] };
  const found = await page.evaluate(
    async ([inside, only]) =>
      (
        await (globalThis as unknown as { axe: Axe }).axe.run(inside!, {
          resultTypes: ['violations'],
          ...(only ? { runOnly: only } : {}),
        })
      ).violations,
    [part, rules] as const,
  );
  return found
    .filter((v) => v.impact === 'serious' || v.impact === 'critical')
    .map((v) => `${v.id}: ${v.nodes[0]?.html.slice(0, 160)} ${v.nodes[0]?.failureSummary.slice(0, 200)}`);
}

/** What is wider than the window: '' if nothing is. */
export function findOverflow(page: Page): Promise<string> {
  return page.evaluate(() => {
    const w = innerWidth;
    if (document.documentElement.scrollWidth <= w) return '';
    return (
      [...document.querySelectorAll('main *')]
        .filter((e) => e.getBoundingClientRect().right > w + 1)
        .map((e) => e.outerHTML.slice(0, 120))[0] ?? 'something'
    );
  });
}
