<script lang="ts">
  // The "Share this run" button below a failed test. It uses the first of these methods that works:
  //
  // 1. Upload the trace to get a short link. This needs the site's Cloudflare Worker, which is optional.
  // 2. Encode the whole trace in a link, if it fits.
  // 3. Download the trace as a file.
  //
  // SharedRunPage opens all three forms.
  import { announce } from '../base/announce.ts';
  import { copyText } from '../base/clipboard.ts';
  import { download } from '../base/download.ts';
  import { href } from '../base/i18n.ts';
  import type { Lang } from '../base/lang.ts';
  import { encodeTraceLink } from '../cluster/share.ts';
  import { TRACE_TYPE, uploadRun } from '../cluster/short.ts';

  let { trace, name, lang }: { trace: Uint8Array; name: string; lang: Lang } = $props();

  const texts = {
    en: {
      share: 'Share this run',
      what: 'This shares the messages, the output and the test’s lines, but not your code.',
      link: (copied: boolean, until: string) =>
        `${copied ? 'In the clipboard. Valid' : 'Valid'} until ${until}.`,
      whole: (copied: boolean) =>
        `${copied ? 'is in the clipboard, and ' : ''}contains the whole run. Nothing is stored on a server.`,
      theLink: 'The link',
      file: 'The run does not fit into a link, so it was saved as a trace file. Open it on',
      page: 'the replay page',
    },
    zh: {
      share: '分享这次运行',
      what: '分享的是消息、打印输出和测试的行，不包括你的代码。',
      link: (copied: boolean, until: string) => `${copied ? '已在剪贴板中，' : ''}有效期至 ${until}。`,
      whole: (copied: boolean) => `${copied ? '已在剪贴板中，' : ''}包含整次运行，服务器上不保存任何内容。`,
      theLink: '链接',
      file: '这次运行放不进一个链接，已存为轨迹文件。可在此打开：',
      page: '回放页面',
    },
  };
  const m = $derived(texts[lang]);

  let link = $state('');
  let isShortLink = $state(false);
  let status = $state('');
  let savedAsFile = $state(false);
  let busy = $state(false);

  /** Returns a link that contains the whole trace. Throws if the trace doesn't fit. */
  async function longLink(): Promise<string> {
    const fragment = await encodeTraceLink(trace);
    if (!fragment) throw new RangeError('the trace does not fit into a link');
    return new URL(`${href(lang, 'run/')}#${fragment}`, location.href).href;
  }

  async function share(): Promise<void> {
    busy = true;
    const upload = uploadRun(TRACE_TYPE, trace);
    const bestLink = upload.then((short) => short?.link ?? longLink());
    // A failure to copy is harmless, because the link is also shown on the page.
    const copied = await copyText(bestLink);
    const uploaded = await upload;
    link = await bestLink.catch(() => '');
    busy = false;

    isShortLink = uploaded !== null;
    if (link) {
      status = uploaded
        ? m.link(
            copied,
            uploaded.until.toLocaleDateString(lang === 'zh' ? 'zh-CN' : 'en', { dateStyle: 'long' }),
          )
        : m.whole(copied);
      announce(`${m.theLink} ${status}`);
      return;
    }

    download(`${name.replace(/[^\w.-]+/g, '-')}.trace`, trace as Uint8Array<ArrayBuffer>, TRACE_TYPE);
    savedAsFile = true;
    announce(`${m.file} ${m.page}`);
  }
</script>

<div class="share">
  <button type="button" onclick={share} disabled={busy}>{m.share}</button> <small>{m.what}</small>
  <p>
    {#if link}
      <a class="short" href={link}>{isShortLink ? link : m.theLink}</a> {status}
    {:else if savedAsFile}
      {m.file} <a href={href(lang, 'run/')}>{m.page}</a>
    {/if}
  </p>
</div>

<style>
  .share {
    margin-block-end: 0.5rem;
  }
  .share p {
    margin: 0.3rem 0 0;
    font-size: 0.9rem;
  }
  .share p:empty {
    display: none;
  }
  .share small {
    color: var(--sl-color-gray-2);
  }
  .share a {
    color: var(--sl-color-text-accent);
  }
  .short {
    overflow-wrap: anywhere;
  }
  button:disabled {
    opacity: 0.5;
    cursor: default;
  }
</style>
