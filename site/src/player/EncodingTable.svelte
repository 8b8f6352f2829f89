<script lang="ts">
  // The Encode calls of a server's last save, next to the Decode calls of its restart, with the first difference.
  import type { Encoding, EncodingRow } from '../base/go.d.ts';
  import type { Lang } from '../base/lang.ts';
  import { formatSeconds } from './format.ts';

  interface Props {
    lang: Lang;
    encoding: Encoding;
  }
  let { lang, encoding }: Props = $props();

  const en = {
    caption: (saved: string, read: string) => `The state that is saved at ${saved} s, and read at ${read} s`,
    calls: (method: string, where: string) => `${method} in ${where}`,
    noCall: '(no call)',
    skipped: "(didn't run)",
    differs: 'first difference',
  };
  const zh: typeof en = {
    caption: (saved, read) => `在 ${saved} s 保存、在 ${read} s 读取的状态`,
    calls: (method, where) => `${where} 中的 ${method}`,
    noCall: '（没有调用）',
    skipped: '（未执行）',
    differs: '第一处差异',
  };
  const texts = $derived({ en, zh }[lang]);

  function outcomeOf(row: EncodingRow): string | undefined {
    if (row.skipped) return texts.skipped;
    return row.assigned && `→ ${row.assigned.join(', ')}`;
  }
</script>

<table>
  <caption>
    {texts.caption(formatSeconds(encoding.saved), formatSeconds(encoding.restarted))}
  </caption>
  <thead>
    <tr>
      <td></td>
      <th scope="col">{texts.calls('Encode', encoding.encoder)}</th>
      <th scope="col">{texts.calls('Decode', encoding.decoder)}</th>
    </tr>
  </thead>
  <tbody>
    {#each encoding.rows ?? [] as row, i (i)}
      <tr class={{ differs: row.differs }}>
        <th scope="row">
          {i + 1}
          {#if row.differs}
            <span role="img" aria-label={texts.differs}>≠</span>
          {/if}
        </th>
        <td>{@render call(row.encoded, row.value && `= ${row.value}`)}</td>
        <td>{@render call(row.decoded, outcomeOf(row))}</td>
      </tr>
    {/each}
  </tbody>
</table>
<p>{encoding.difference[lang]}</p>

{#snippet call(argument: string | undefined, outcome: string | undefined)}
  {#if argument}
    <span class="code">{argument}</span>
    <span class="code">{outcome}</span>
  {:else}
    {texts.noCall}
  {/if}
{/snippet}

<style>
  table {
    margin-block: 0.5rem 0.25rem;
    border-collapse: collapse;
    font-size: var(--s1);
  }
  caption {
    font-weight: 700;
    text-align: start;
  }
  th,
  td {
    padding: 0.2rem 0.4rem;
    border-block-end: 1px solid var(--line);
    text-align: start;
    vertical-align: top;
    overflow-wrap: anywhere;
  }
  tbody th {
    font-weight: 400;
    white-space: nowrap;
  }
  /* Equal columns keep a long list of variables on one side from breaking the names on the other. */
  td {
    inline-size: 50%;
  }
  /* On a phone, the value moves below its expression. */
  .code {
    display: inline-block;
    font-family: var(--mono);
    vertical-align: top;
  }
  .differs {
    color: var(--broken);
  }
  p {
    margin: 0.25rem 0;
    overflow-wrap: anywhere;
  }
</style>
