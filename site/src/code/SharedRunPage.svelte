<script lang="ts">
  // The page that replays a shared run. The run's trace comes from a short link, from a link that contains the whole
  // trace, or from a file that the visitor opens. ShareRunButton creates all three forms.
  import { onMount } from 'svelte';
  import { formatMegabytes, LoadError } from '../base/fetchFile.ts';
  import type { Lang } from '../base/lang.ts';
  import { decodeTraceLink, LinkError } from '../cluster/share.ts';
  import { fetchRun, shortId, TRACE_TYPE } from '../cluster/short.ts';
  import { decodePayloads } from '../grader/grader.ts';
  import { fetchSizes } from '../grader/load.ts';
  import { CancelledError } from '../grader/workerClient.ts';
  import type { Decoded } from '../player/decodedRun.ts';
  import { decodeTrace, traceIsIntact } from '../player/trace.ts';
  import RunPlayer from './RunPlayer.svelte';

  let { lang }: { lang: Lang } = $props();
  const m = $derived(
    {
      en: {
        how: '“Share this run”, next to a failing test, gives a link that opens here, or saves a trace file.',
        open: 'Open a trace file…',
        run: 'The run',
        seed: 'seed',
        loading: 'Loading the run…',
        hash: 'The trace is intact: hash',
        hashTitle: 'Two runs with the same hash are identical',
        broken: 'This file is damaged, incomplete, or not a raftlab trace.',
        newer: 'This link was made by a newer version of raftlab. Reload the page to update.',
        gone: 'This short link has expired. Ask for the trace file.',
        offline: 'The run could not be loaded. Reload the page to try again.',
        decode: (mb: string) => `Show the contents of messages and disks (loads ${mb})`,
        decoding: (done: string, all: string) => `Loading the decoder: ${done} of ${all}`,
      },
      zh: {
        how: '失败的测试旁边的“分享这次运行”会给出一个可在此打开的链接，或保存一个轨迹文件。',
        open: '打开轨迹文件……',
        run: '这次运行',
        seed: '种子',
        loading: '正在加载这次运行……',
        hash: '轨迹完整：哈希',
        hashTitle: '哈希相同的两次运行完全相同',
        broken: '这个文件已损坏、不完整，或者不是 raftlab 的轨迹文件。',
        newer: '这个链接由更新版本的 raftlab 生成。请重新加载页面以取得最新版本。',
        gone: '这个短链接已过期。请索取轨迹文件。',
        offline: '无法加载这次运行。请重新加载页面再试。',
        decode: (mb: string) => `显示消息与磁盘的内容（需加载 ${mb}）`,
        decoding: (done: string, all: string) => `正在加载解码程序：${done} / ${all}`,
      },
    }[lang],
  );

  let trace = $state.raw<Uint8Array | null>(null);
  let heading = $state('');
  /** The verified hash of the trace, or '' if the browser can't verify it. */
  let hash = $state('');
  let notice = $state('');
  /**
   * Whether the trace comes from a student's program. Only the grader can decode the messages in these traces, and the
   * page downloads the grader only at the visitor's request.
   */
  let isStudentRun = $state(false);
  /** The size of the grader's download, formatted like "4.2 MB", or '' if it is unknown. */
  let decoderSize = $state('');
  let decodeRequested = $state(false);
  let downloadStatus = $state('');

  async function decodeWithProgress(bytes: Uint8Array): Promise<Decoded> {
    try {
      return await decodePayloads(bytes, (done, total) => {
        downloadStatus = m.decoding(formatMegabytes(done), formatMegabytes(total));
      });
    } catch (e) {
      if (e instanceof LoadError) {
        // Offer the button again, next to the error. For the player, the decoding is just cancelled.
        decodeRequested = false;
        notice = e.message;
        throw new CancelledError('ended');
      }
      throw e;
    } finally {
      downloadStatus = '';
    }
  }

  async function showTrace(bytes: Uint8Array): Promise<void> {
    trace = null;
    hash = '';
    try {
      const parsed = decodeTrace(bytes);
      // Browsers provide crypto.subtle only over HTTPS and on localhost. Elsewhere, the hash is not verified.
      if (crypto.subtle && !(await traceIsIntact(bytes))) throw new LinkError('broken');
      if (crypto.subtle) hash = parsed.hash;

      const { header } = parsed;
      heading = `${[header.lab, header.test].filter(Boolean).join(' · ')}${lang === 'zh' ? '，' : ', '}${m.seed} ${header.seed}`;
      trace = bytes;
      notice = '';

      isStudentRun = Boolean(header.module);
      if (isStudentRun && !decoderSize)
        decoderSize = await fetchSizes().then(
          (sizes) => formatMegabytes(sizes.grader),
          () => {
            pageLoading?.report('failed');
            return '';
          },
        );
    } catch {
      notice = m.broken;
    }
  }

  async function openFromUrl(): Promise<void> {
    const fragment = location.hash;
    const id = shortId(fragment.slice(1));
    try {
      const embeddedTrace = await decodeTraceLink(fragment.slice(1));
      if (embeddedTrace) await showTrace(embeddedTrace);
      if (id === null) return;

      trace = null;
      notice = m.loading;
      const { type, bytes } = await fetchRun(id);
      // The visitor may have opened another link during the download.
      if (location.hash !== fragment) return;
      if (type !== TRACE_TYPE) throw new LinkError('broken');
      await showTrace(bytes);
    } catch (e) {
      if (!(e instanceof LinkError)) throw e;

      if (e.code === 'newer') notice = m.newer;
      else if (e.code === 'gone') notice = m.gone;
      else if (e.code === 'offline') notice = m.offline;
      else notice = m.broken;
    }
  }

  async function openPickedFile(e: Event & { currentTarget: HTMLInputElement }): Promise<void> {
    const file = e.currentTarget.files?.[0];
    if (file) await showTrace(new Uint8Array(await file.arrayBuffer()));
  }

  onMount(() => {
    void openFromUrl();
    const onhash = (): void => void openFromUrl();
    addEventListener('hashchange', onhash);
    return () => removeEventListener('hashchange', onhash);
  });
</script>

{#if !trace}
  <p>{m.how}</p>
{/if}
<p>
  <label class="open">{m.open} <input type="file" accept=".trace" onchange={openPickedFile}></label>
</p>
{#if notice}
  <p class="notice" role="status">{notice}</p>
{/if}
{#if trace}
  {#key trace}
    <p class="about">
      <strong>{heading}</strong>{#if hash}
        <small title={m.hashTitle}>{m.hash} <code>{hash.slice(0, 16)}</code></small>
      {/if}
    </p>
    {#if downloadStatus}
      <p class="notice" role="status">{downloadStatus}</p>
    {:else if isStudentRun && decoderSize && !decodeRequested}
      <p>
        <button
          type="button"
          onclick={() => {
            decodeRequested = true;
            notice = '';
          }}
        >
          {m.decode(decoderSize)}
        </button>
      </p>
    {/if}
    <RunPlayer {trace} {lang} label={m.run} decode={decodeRequested ? decodeWithProgress : undefined} />
  {/key}
{/if}

<style>
  p {
    margin-block: 0.6rem;
  }
  button {
    font: inherit;
  }
  button,
  .open {
    display: inline-block;
    font-size: 0.9rem;
    padding: 0.3rem 0.7rem;
    border: 1px solid var(--sl-color-gray-5);
    background: var(--sl-color-bg);
    color: var(--sl-color-text);
    border-radius: 0.25rem;
    cursor: pointer;
  }
  /* The native file input is hidden, because its label uses the browser's language, not the page's language. */
  .open input {
    position: absolute;
    opacity: 0;
    inline-size: 1px;
    block-size: 1px;
  }
  .open:focus-within {
    outline: 2px solid var(--sl-color-accent);
  }
  .notice {
    border-inline-start: 4px solid var(--sl-color-accent);
    padding: 0.35rem 0.8rem;
  }
  .about small {
    color: var(--sl-color-gray-2);
    margin-inline-start: 0.5rem;
  }
</style>
