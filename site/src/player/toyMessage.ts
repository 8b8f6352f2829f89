// This file puts the plain-text messages of the lessons' clients and servers into words. wasm/internal/toys sends them.
// A body starts with a request number, as in "3 put x 1 #C1.3" or "3 = ok".
import { formatEntry, translateOperation, translateResult } from './describe.ts';
import type { PlayerMessages } from './messages.ts';

/** Returns a short text such as "Where is chunk 1?", or '' if the message is not one of the lessons'. */
export function toyMessageText(m: PlayerMessages, method: string, body: Uint8Array): string {
  const words = /^\d+(?: (.*))?$/.exec(formatEntry(body, 80));
  if (!words) return '';
  const text = words[1] ?? '';

  if (method === 'Put' || method === 'Get') return translateOperation(m, text);
  if (method !== 'Reply') return m.toyRequests[method]?.(text) ?? '';

  const server = /^(?:ask )?(S\d)$/.exec(text)?.[1];
  return server ? m.askInstead(server) : translateResult(m, text.replace(/^= ?/, '')) || '∅';
}
