<script lang="ts">
  // The page that replays a shared run. The run's trace comes from a short link, from a link that contains the whole
  // trace, or from a file that the visitor opens. ShareRunButton creates all three forms.
  import { onMount } from 'svelte';
  import Announce from '../base/Announce.svelte';
  import { formatMegabytes, LoadError } from '../base/fetchFile.ts';
  import type { Lang } from '../base/lang.ts';
  import { decodeTraceLink, LinkError } from '../cluster/share.ts';
  import { fetchRun, shortId, TRACE_TYPE } from '../cluster/short.ts';
  import { decodePayloads } from '../grader/grader.ts';
  import { fetchSizes } from '../grader/load.ts';
  import { markSharedCause } from '../player/cause.ts';
  import { type Decoded, parseViolatingOperations } from '../player/decodedRun.ts';
  import { playerMessages } from '../player/messages.ts';
  import Replay from '../player/Replay.svelte';
  import { openRun } from '../player/recordedRun.ts';
  import { reportMessages } from '../player/reportMessages.ts';
  import { decodeTrace, Kind, traceIsIntact } from '../player/trace.ts';
  import ViolatingOperations from '../player/ViolatingOperations.svelte';

  let { lang }: { lang: Lang } = $props();
  const m = $derived(
    {
      en: {
        how: '“Share this run”, next to a failing test, gives a link that opens here, or saves a trace file.',
        open: 'Open a trace file…',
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
  /** The contents of a student's messages and disks. Decoding them needs the grader, so the visitor must ask for it. */
  let decoded = $state.raw<Decoded>();
  /** The size of the grader's download, formatted like "4.2 MB", or '' if it is unknown. */
  let decoderSize = $state('');
  let isDecoding = $state(false);
  let downloadStatus = $state('');
  let replay: Replay | undefined = $state();
  /** The playback position as the number of records played. */
  let at = $state(0);

  const run = $derived.by(() => {
    if (!trace) return undefined;

    const { header, records } = decodeTrace(trace);
    const history = parseViolatingOperations(header);
    const model = openRun({ header, records }, decoded);
    model.failureMessage = header.failure?.[lang] ?? '';
    markSharedCause(model, header);
    return { header, history, model };
  });
  /** The record of the test script's line that was running at the displayed time. */
  const testLine = $derived(run?.model.records.findLast((r, i) => i < at && r.kind === Kind.Line));

  async function decode(bytes: Uint8Array): Promise<void> {
    isDecoding = true;
    notice = '';
    try {
      const result = await decodePayloads(bytes, (done, total) => {
        downloadStatus = m.decoding(formatMegabytes(done), formatMegabytes(total));
      });
      // The visitor may have opened another trace in the meantime.
      if (bytes === trace) decoded = result;
    } catch (e) {
      const reason = e instanceof Error ? e.message : String(e);
      notice = e instanceof LoadError ? reason : reportMessages(lang).notDecoded(reason);
    } finally {
      isDecoding = false;
      downloadStatus = '';
    }
  }

  async function showTrace(bytes: Uint8Array): Promise<void> {
    trace = null;
    decoded = undefined;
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

      if (header.module && !decoderSize)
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

      notice = m[e.code];
    }
  }

  async function openPickedFile(e: Event & { currentTarget: HTMLInputElement }): Promise<void> {
    const file = e.currentTarget.files?.[0];
    if (file) await showTrace(new Uint8Array(await file.arrayBuffer()));
  }

  onMount(() => void openFromUrl());
</script>

<svelte:window onhashchange={openFromUrl} />

{#if !trace}
  <p>{m.how}</p>
{/if}
<p>
  <label class="btn open">{m.open} <input type="file" accept=".trace" onchange={openPickedFile}></label>
</p>
{#if notice}
  <p class="notice">{notice}</p>
  <Announce text={notice} />
{/if}
{#if run}
  {const { header, history, model } = $derived(run)}
  <p class="about">
    <strong>{heading}</strong>{#if hash}
      <small title={m.hashTitle}>{m.hash} <code>{hash.slice(0, 16)}</code></small>
    {/if}
  </p>
  {#if downloadStatus}
    <p class="notice">{downloadStatus}</p>
  {:else if header.module && decoderSize && !isDecoding && !decoded}
    <p><button type="button" class="btn" onclick={() => decode(trace!)}>{m.decode(decoderSize)}</button></p>
  {/if}
  <!-- Decoding replaces the model, and playback stays where it is. -->
  <Replay bind:this={replay} bind:at {lang} {model} firstRecord={decoded && at - 1} />
  {#if history.length > 0}
    <ViolatingOperations m={playerMessages(lang)} {history} {model} ongo={(n) => replay?.goToRecord(n)} />
  {/if}
  {#if testLine}
    <p class="test">
      {reportMessages(lang).testLine}: <code>{testLine.name} {model.lines[testLine.name]}</code>
    </p>
  {/if}
{/if}

<style>
  p {
    margin-block: 0.6rem;
  }
  .open {
    display: inline-block;
    align-content: center;
  }
  .test {
    font-size: var(--s2);
    overflow-wrap: anywhere;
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
