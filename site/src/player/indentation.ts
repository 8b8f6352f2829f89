// This file indents the lines of a stored path or history. The code in a failure's opening is already indented by Go.

interface Line {
  file: string;
  function?: string;
  text?: string;
  /** The width of the line's indentation in the source. It is omitted if it is 0. */
  indent?: number;
}

/** Adds two spaces for each level of indentation that occurs in a line's function, as the terminal does. */
export function indented<T extends Line>(lines: T[]): T[] {
  return lines.map((line) => {
    if (!line.text) return line;
    const widths = lines
      .filter((l) => l.text && l.file === line.file && l.function === line.function)
      .map((l) => l.indent ?? 0);
    const outer = new Set(widths.filter((width) => width < (line.indent ?? 0)));
    return { ...line, text: '  '.repeat(outer.size) + line.text };
  });
}
