// This file is the entry point of the HTML replay, the self-contained page that `grade view` writes. It decodes the
// run that is embedded in the page (embed.html), and shows it with Report.svelte.
import { mount } from 'svelte';
import { type Lang, langOf } from '../base/lang.ts';
import type { RunInfo } from './decodedRun.ts';
import Report from './Report.svelte';
import { openRun } from './recordedRun.ts';
import { reportMessages } from './reportMessages.ts';
import { decodeTrace, TraceError } from './trace.ts';
import './controls.css';

/** Returns the decompressed data of the element with the given ID, which contains gzip data in base64. */
async function readEmbeddedData(id: string): Promise<Uint8Array> {
  const s = atob((document.getElementById(id)?.textContent ?? '').replace(/\s/g, ''));
  const packed = new Blob([Uint8Array.from(s, (c) => c.charCodeAt(0))]);
  return new Uint8Array(
    await new Response(packed.stream().pipeThrough(new DecompressionStream('gzip'))).arrayBuffer(),
  );
}

async function mountReport(container: HTMLElement, lang: Lang): Promise<void> {
  const info = JSON.parse(new TextDecoder().decode(await readEmbeddedData('raftlab-run'))) as RunInfo;
  const model = openRun(decodeTrace(await readEmbeddedData('raftlab-trace')), info);

  container.textContent = '';
  mount(Report, { target: container, props: { model, run: model.run!, info, lang } });
}

const container = document.getElementById('raftlab-player');
if (container && document.getElementById('raftlab-trace')?.textContent?.trim()) {
  const lang = langOf(document.documentElement.lang);

  const darkMode = matchMedia('(prefers-color-scheme: dark)');
  const applyTheme = (): void => {
    document.documentElement.dataset['theme'] = darkMode.matches ? 'dark' : 'light';
  };
  darkMode.addEventListener('change', applyTheme);
  applyTheme();

  if (typeof DecompressionStream === 'undefined') {
    container.textContent = reportMessages(lang).oldBrowser;
  } else {
    mountReport(container, lang).catch((e: unknown) => {
      container.textContent = e instanceof TraceError ? `trace: ${e.message}` : String(e);
      if (!(e instanceof TraceError)) throw e;
    });
  }
}
