<script lang="ts">
  // A live cluster in the player, with everything that can be done to it. The coding
  // pages, the lessons and the playground share it; it knows none of them.
  import { type ComponentProps, onMount, type Snippet, tick, untrack } from 'svelte';
  import type { Lang } from '../base/lang.ts';
  import { ActionError } from '../cluster/api.ts';
  import type { LiveSession, TimedAction } from '../cluster/session.ts';
  import { nodeName } from '../player/describe.ts';
  import { playerMessages } from '../player/messages.ts';
  import Player from '../player/Player.svelte';
  import type { PanelTab, PickedItem } from '../player/view.ts';
  import ActionMenu from './ActionMenu.svelte';
  import ClusterMenu from './ClusterMenu.svelte';
  import { MenuFocus } from './focus.ts';
  import { actionText, playgroundMessages } from './messages.ts';
  import { resolveRoles, targetNodeOf } from './suggestedAction.ts';

  interface Props {
    session: LiveSession;
    lang: Lang;
    playing?: boolean;
    /** Shows this moment first, ns, instead of the present. */
    startTime?: number | undefined;
    /** The panel with logs and events is shown. */
    details?: boolean;
    /** It stops once nothing more happens, until the next action. */
    pauseWhenIdle?: boolean;
    /** Nothing can be done to the cluster. Of the tools, only `before` is shown. */
    locked?: boolean;
    /** Servers can only crash and restart, and no tools are shown. */
    minimalControls?: boolean;
    /** The tools include Undo and Redo. */
    showUndo?: boolean;
    /** See Player for these. */
    panel?: ComponentProps<typeof Player>['panel'];
    view?: PanelTab;
    selected?: number;
    selectedMessage?: number;
    onpick?: ((picked: PickedItem) => void) | undefined;
    /** The learner has done an action. */
    onact?: (() => void) | undefined;
    /** It plays up to this moment, ns. */
    until?: number;
    /** On the way there, it doesn't stop at each event. */
    fastForward?: boolean;
    /** The action that leads on, as in a script: it is offered in yellow. */
    suggestedAction?: string;
    /** Actions that get their own button, as in a script. A * stands for the selected server. */
    quickActions?: readonly string[];
    /** Shown instead of a caption. */
    customCaption?: Snippet | undefined;
    /** Shown before the tools. */
    leadingTools?: Snippet | undefined;
    /** Shown in the menu. */
    menuItems?: Snippet | undefined;
    /** The moment shown has changed: so many records have happened. */
    onplayhead?: ((at: number, time: number) => void) | undefined;
  }
  let {
    session,
    lang,
    playing = $bindable(false),
    startTime,
    details = true,
    pauseWhenIdle = false,
    locked = false,
    minimalControls = false,
    showUndo = true,
    panel,
    view = 'logs',
    selected = $bindable(-1),
    selectedMessage = $bindable(0),
    onpick,
    onact,
    until = Infinity,
    fastForward = false,
    suggestedAction = '',
    quickActions = [],
    customCaption,
    leadingTools,
    menuItems,
    onplayhead,
  }: Props = $props();

  const m = $derived(playgroundMessages(lang));
  const pm = $derived(playerMessages(lang));
  const model = $derived(session.model);

  let player: Player | undefined = $state();
  let root: HTMLElement | null = null;
  const focus = new MenuFocus();
  // svelte-ignore state_referenced_locally
  let time = $state(startTime ?? session.model.end);
  // svelte-ignore state_referenced_locally
  let at = $state(startTime === undefined ? session.model.count : session.model.countAt(startTime));
  let atLatest = $state(true);

  let statusText = $state('');
  let refused = $state(false);
  /** The rarer actions are shown, too. */
  let menuExpanded = $state(false);
  let version = $state(0);

  onMount(() => session.subscribe(() => version++));

  const name = (i: number): string => nodeName(model, i);
  const rewriteCount = $derived.by(() => {
    void version;
    return model.rewriteCount;
  });
  /** While an action forks the history, the player can be past the last record. */
  const clampedAt = $derived.by(() => {
    void version;
    return Math.min(at, model.count);
  });
  const clusterState = $derived.by(() => {
    void rewriteCount;
    return model.stateAfter(clampedAt);
  });
  const settings = $derived.by(() => {
    void version;
    return session.settings(time);
  });
  const canUndo = $derived.by(() => {
    void version;
    return session.canUndo;
  });
  const canRedo = $derived.by(() => {
    void version;
    return session.canRedo;
  });

  $effect(() => onplayhead?.(at, time));

  // The next action opens at the server or client that it is about, and closes there.
  const target = $derived(targetNodeOf(suggestedAction, clusterState, model));
  const resolvedSuggestion = $derived(resolveRoles(suggestedAction, clusterState, model));
  let previousTarget = -1;
  $effect(() => {
    if (target >= 0) selectedMessage = 0;
    if (target >= 0 || untrack(() => selected) === previousTarget) selected = target;
    previousTarget = target;
  });
  // A click on that node doesn't take the offer away.
  $effect(() => {
    if (target >= 0 && selected < 0 && selectedMessage === 0) selected = target;
  });

  /** Shows the moment after a record. */
  export function goToRecord(record: number): void {
    player?.goToRecord(record);
  }

  /** Pauses at a moment, ns, and takes it as the present. */
  export function pauseAt(t: number): void {
    playing = false;
    player?.seek(t);
    player?.refresh();
  }

  /** The last input came from a finger or a mouse. */
  let usedPointer = false;
  /** The action under way: pressed twice, it is done once. */
  let pendingAction = '';
  /** Does an action at the moment shown. What the cluster has run ahead is forgotten. */
  async function act(line: string): Promise<void> {
    if (locked || line === pendingAction) return;
    pendingAction = line;
    try {
      await session.act(line, time < model.end ? time : Infinity);
      time = session.actions.at(-1)?.at ?? time;
      at = model.countAt(time);
      statusText = m.done(actionText(m, line.includes('\n') ? line : (session.actions.at(-1)?.line ?? line)));
      refused = false;
      player?.resumeIfIdle();
      // The actions would hide what follows. They stay for the keyboard, and with their forms open.
      if (usedPointer && !menuExpanded) {
        selected = -1;
        selectedMessage = 0;
      }
      onact?.();
      onplayhead?.(at, time); // an action need not change the moment shown
    } catch (e) {
      if (!(e instanceof ActionError)) throw e;
      statusText = e.isUnresolvedName ? m.nobody : m.actionFailed(e.message);
      refused = true;
    } finally {
      pendingAction = '';
    }
    player?.refresh();
    await tick();
    if (!usedPointer && root) focus.recover(root);
  }

  export async function undo(): Promise<void> {
    seekToAction(await session.undo(), m.undone);
  }

  async function redo(): Promise<void> {
    seekToAction(await session.redo(), m.redone);
  }

  /** Shows the moment at which an action was undone or done again. */
  function seekToAction(action: TimedAction | undefined, formatStatus: (line: string) => string): void {
    if (!action) return;
    time = Math.min(action.at, model.end);
    at = model.countAt(time);
    player?.refresh();
    statusText = formatStatus(actionText(m, action.line));
    refused = false;
  }

  function partition(groups: [number[], number[]]): void {
    const text = groups.map((g) => g.map(name).join(',')).filter((g) => g !== '');
    if (text.length === 2) void act(`partition ${text.join('/')}`);
  }

  function onKeyDown(e: KeyboardEvent): void {
    usedPointer = false;
    focus.onKey(e, root!);
    const key = e.key.toLowerCase();
    const typing = (e.target as HTMLElement).closest('input:not([type=range], [type=checkbox]), select');
    if (!(e.ctrlKey || e.metaKey) || !'zy'.includes(key) || typing) return;
    e.preventDefault();
    void (key === 'y' || e.shiftKey ? redo() : undo());
  }
</script>

{#snippet actions()}
  <ActionMenu
    {m}
    {session}
    state={clusterState}
    {settings}
    {time}
    {selected}
    {selectedMessage}
    suggestedAction={selected === target && selectedMessage === 0 ? resolvedSuggestion : ''}
    {quickActions}
    {minimalControls}
    bind:expanded={menuExpanded}
    {act}
  />
{/snippet}

{#snippet lockedTools()}
  <div class="tools">{@render leadingTools?.()}</div>
{/snippet}

{#snippet tools()}
  <div class="tools" role="group" aria-label={m.tools}>
    {@render leadingTools?.()}
    {#if showUndo}
      <!-- Not disabled: that would take the focus away from the button. -->
      <button type="button" aria-disabled={!canUndo} onclick={undo} title="{m.undo} (Ctrl+Z)">
        ↶ <span>{m.undo}</span>
      </button>
      <button
        type="button"
        aria-disabled={!canRedo}
        onclick={redo}
        title="{m.redo} (Ctrl+Y)"
        aria-label={m.redo}
      >
        ↷
      </button>
    {/if}
    {#if suggestedAction && target < 0}
      <button type="button" class="now" onclick={() => act(resolvedSuggestion)}>
        {actionText(m, resolvedSuggestion)}
      </button>
    {/if}
    {#if clusterState.cut.includes(1)}
      <button type="button" onclick={() => act('healAll')}>{m.healAll}</button>
    {/if}
    <ClusterMenu
      {m}
      {pm}
      {session}
      {settings}
      {version}
      {act}
      {partition}
      {menuItems}
      onseek={(t) => {
        playing = false;
        player?.seek(t);
      }}
    />
    {#if !atLatest && startTime === undefined}
      <p class="fork">{m.forks}</p>
    {/if}
    <p class="said" class:refused role="status">{statusText}</p>
  </div>
{/snippet}

<!-- svelte-ignore a11y_no_static_element_interactions -->
<div class="bench" bind:this={root} onkeydown={onKeyDown} onpointerdown={() => (usedPointer = true)}>
  <Player
    bind:this={player}
    {model}
    {lang}
    live={session}
    fill
    {details}
    {pauseWhenIdle}
    {panel}
    {view}
    {onpick}
    {until}
    {fastForward}
    bind:playing
    bind:time
    bind:at
    bind:atLatest
    bind:selected
    bind:selectedMessage
    ondrag={(a, b) => {
      if (minimalControls) return;
      const cut = clusterState.cut[a * model.nodes + b] === 1;
      void act(`${cut ? 'heal' : 'cut'} ${name(a)} ${name(b)}`);
    }}
    onpartition={minimalControls ? undefined : partition}
    actions={locked ? undefined : actions}
    {customCaption}
    tools={minimalControls ? undefined : locked ? lockedTools : tools}
  />
</div>

<style>
  .bench {
    block-size: 100%;
    min-block-size: 0;
  }
  .tools {
    display: flex;
    gap: 0.4rem;
    align-items: center;
    max-inline-size: 100%;
  }
  .tools > :not(p) {
    flex: none;
  }
  .now {
    color: var(--on-now);
    background: var(--now);
  }
  p {
    margin: 0;
    font-size: var(--s1);
  }
  .fork {
    padding: 0.2rem 0.6rem;
    background: var(--now-soft);
    border-radius: 8px;
  }
  .said {
    min-inline-size: 0;
    overflow: hidden;
    color: var(--quiet);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  /* Nothing else tells why an action had no effect, so a refusal is never cut off or hidden. */
  .said.refused {
    padding: 0.2rem 0.6rem;
    color: var(--ink);
    background: var(--now-soft);
    border-radius: 8px;
    white-space: normal;
  }
  /* On phones only the signs of the buttons have room. */
  @container (max-width: 36rem) {
    .tools button span,
    .said:not(.refused) {
      position: absolute;
      inline-size: 1px;
      block-size: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
  }
</style>
