let asked = false;

/**
 * Asks the browser not to delete what this site has stored. Some browsers put that question to the
 * user, so call it only once there is something to lose.
 */
export function requestPersistentStorage(): void {
  if (asked) return;
  asked = true;
  // The answer changes nothing here. Where pages may not store anything, even the question fails.
  navigator.storage?.persist?.().catch(() => {});
}
