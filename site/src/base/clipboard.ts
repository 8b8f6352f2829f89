/**
 * Copies a text that is still being prepared, and reports whether that succeeded. Call this function before the first
 * `await` in a click handler, because Safari allows copying only during the click.
 */
export async function copyText(text: Promise<string>): Promise<boolean> {
  const blob = text.then((t) => new Blob([t], { type: 'text/plain' }));
  blob.catch(() => undefined);
  try {
    if (typeof ClipboardItem === 'function')
      await navigator.clipboard.write([new ClipboardItem({ 'text/plain': blob })]);
    else await navigator.clipboard.writeText(await text);
    return true;
  } catch {
    // The browser denied access, or it has no clipboard because the page came over plain HTTP.
    return false;
  }
}
