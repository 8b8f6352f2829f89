// Reports the slow and failed downloads of the search. Its library, Pagefind, has no callback for them: it keeps showing
// "Searching…", or claims that there are no results. So this file wraps the global fetch function, and
// scripts/patch-search.mjs keeps Pagefind on the main thread, where it calls that function.

export function watchSearchDownloads(): void {
  const folder = `${import.meta.env.BASE_URL}pagefind/`;
  const plainFetch = fetch;

  const download: typeof fetch = async (url, options) => {
    try {
      const response = await plainFetch(url, options);
      if (!response.ok) pageLoading!.report(response.status === 404 ? 'missing' : 'failed');
      // The download can still break off after its headers have arrived.
      await response.clone().arrayBuffer();
      return response;
    } catch (e) {
      pageLoading!.report('failed');
      throw e;
    }
  };

  globalThis.fetch = (url, options) =>
    String(url).includes(folder) ? pageLoading!.waitFor(download(url, options)) : plainFetch(url, options);
}
