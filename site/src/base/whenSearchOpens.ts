// Starlight downloads the search's interface on every page, although it is a tenth of a lesson's size and most visits
// don't search. scripts/patch-search.mjs makes it call this function instead.

/** Calls `createInterface` when the search's dialog first opens, and then focuses the new input field. */
export function whenSearchOpens(createInterface: () => Promise<void>): void {
  const dialog = document.querySelector<HTMLDialogElement>('site-search dialog')!;
  const load = async (): Promise<void> => {
    observer.disconnect();
    await pageLoading!.waitFor(createInterface());
    dialog.querySelector('input')?.focus();
    const { announceSearchResults } = await import('./searchAnnouncements.ts');
    announceSearchResults(dialog);
  };
  const observer = new MutationObserver(load);
  observer.observe(dialog, { attributeFilter: ['open'] });
  if (dialog.open) void load();
}
