let asked = false;

/**
 * Asks the browser not to evict the website's stored data. Some browsers prompt the user for permission, so call this
 * function only after the user has created data that could be lost.
 */
export function requestPersistentStorage(): void {
  if (asked) return;
  asked = true;

  // The result is ignored, because the website works either way. The request fails if the browser blocks storage.
  navigator.storage?.persist?.().catch(() => {});
}
