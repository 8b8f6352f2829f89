// Checks that a page is accessible (with axe-core) and fits the width of the window.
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

/**
 * Returns a description of each serious or critical accessibility violation. The option `rules` lists the axe rules to
 * check. The option `where` is a CSS selector for the part of the page to check. `includeMinor` adds the violations of
 * lower impact.
 */
export async function findAxeViolations(
  page: Page,
  { rules, where, includeMinor }: { rules?: string[]; where?: string; includeMinor?: boolean } = {},
): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(axe);

  // Skip the search button, which comes from the Starlight theme. The button's accessible name differs from its
  // visible text.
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
    .filter((v) => includeMinor || v.impact === 'serious' || v.impact === 'critical')
    .map((v) => `${v.id}: ${v.nodes[0]?.html.slice(0, 160)} ${v.nodes[0]?.failureSummary.slice(0, 200)}`);
}

/** Describes the first element that overflows the window horizontally. Returns '' if the page fits. */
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
