// Renders the small subset of Markdown that short texts, such as tasks and questions, may use.

const ENTITIES: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** Converts `code`, **bold** and *italics* to HTML, and escapes everything else. */
export function renderInlineMarkdown(text: string): string {
  return text
    .replace(/[&<>"]/g, (c) => ENTITIES[c]!)
    .split('`')
    .map((part, i) =>
      i % 2 === 1
        ? `<code${part.includes(' ') ? ' class="phrase"' : ''}>${part}</code>`
        : part.replace(/\*\*([^*]+)\*\*/g, '<strong>$1</strong>').replace(/\*([^*]+)\*/g, '<em>$1</em>'),
    )
    .join('');
}

/** Removes the marks that renderInlineMarkdown converts, for a text that is only spoken. */
export function plainText(text: string): string {
  return text
    .split('`')
    .map((part, i) => (i % 2 === 1 ? part : part.replace(/(\*\*?)([^*]+)\1/g, '$2')))
    .join('');
}
