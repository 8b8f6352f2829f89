// The little Markdown that a task's or a question's text may hold: code, strong
// and emphasised words. Everything else is text.

const ENTITIES: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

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
