// Adjusts the Copy buttons that Starlight adds to the manual's code blocks. This code runs when the site is built.
import type { Lang } from '../base/lang.ts';
import { manualMessages } from './messages.ts';

/** The attribute data-code contains a button's text, with this character for each line break. */
const LINE_BREAK = '\x7f';
const PROMPT = '$ ';

/** Returns the commands of a terminal session, without prompts and output. The lines of other code stay as they are. */
function commandsOf(lines: string[]): string[] {
  if (!lines[0]?.startsWith(PROMPT)) return lines;

  const commands: string[] = [];
  for (const line of lines) {
    if (line.startsWith(PROMPT)) commands.push(line.slice(PROMPT.length));
    else if (commands.at(-1)!.endsWith('\\')) commands.push(line);
  }
  return commands;
}

/** Makes each Copy button in `html` copy only what can be pasted into a shell, and labels it in the page's language. */
export function adjustCopyButtons(html: string, lang: Lang): string {
  const m = manualMessages(lang);
  return html.replace(/<button title="[^"]*" data-copied="[^"]*" data-code="([^"]*)"/g, (_, code: string) => {
    const commands = commandsOf(code.split(LINE_BREAK)).join(LINE_BREAK);
    return `<button title="${m.copy}" data-copied="${m.copied}" data-code="${commands}"`;
  });
}
