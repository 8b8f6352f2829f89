// Takes a screenshot of a terminal in which a command has just ended.
import { spawnSync } from 'node:child_process';
import Anser from 'anser';
import type { Browser } from 'playwright-core';
import { root } from './browser/coding.ts';

interface Terminal {
  /** The folder in which the command runs. */
  folder: string;
  /** A shell command. It can call `grade`, which is the one in bin/. */
  command: string;
  columns: number;
  rows: number;
  /** The PNG file to write. */
  path: string;
}

const STYLE = `
  body { margin: 0 }
  figure { width: max-content; margin: 0; border-radius: 8px; overflow: hidden; background: #1b1e24; color: #e3e6ea }
  figcaption { padding: 7px; background: #30353e; text-align: center }
  figcaption, pre { font: 14px / 19px 'DejaVu Sans Mono', monospace }
  pre { margin: 0; padding: 14px 18px }
  .ansi-bold { font-weight: bold }
  .ansi-dim { color: #9aa3af }
  .ansi-red-fg { color: #ff7b72 }
  .ansi-green-fg { color: #7ee787 }
  .ansi-yellow-fg { color: #e3b341 }
  .ansi-cyan-fg { color: #79c0ff }
`;

/** Returns the last rows of the command's output, with their color codes. */
function lastScreen({ folder, command, columns, rows }: Terminal): string {
  // grade uses colors only in a terminal, which util-linux's script provides.
  const { stdout, error } = spawnSync(
    'script',
    ['--quiet', '--command', `stty cols ${columns} rows ${rows}; ${command}`, '/dev/null'],
    {
      cwd: folder,
      encoding: 'utf8',
      env: { ...process.env, PATH: `${root}bin:${process.env.PATH}`, LC_ALL: 'C.UTF-8', NO_COLOR: '' },
    },
  );
  if (error) throw error;
  return stdout.trimEnd().split('\r\n').slice(-rows).join('\n');
}

/** Runs the terminal's command, and saves a picture of the last screen. */
export async function photographTerminal(browser: Browser, terminal: Terminal): Promise<void> {
  const screen = Anser.ansiToHtml(Anser.escapeForHtml(lastScreen(terminal)), { use_classes: true });
  const title = Anser.escapeForHtml(`$ ${terminal.command}`);

  const page = await browser.newPage({ deviceScaleFactor: 2 });
  await page.setContent(
    `<style>${STYLE}</style><figure><figcaption>${title}</figcaption><pre>${screen}</pre></figure>`,
  );
  await page.locator('figure').screenshot({ path: terminal.path, omitBackground: true });
  await page.close();
}
