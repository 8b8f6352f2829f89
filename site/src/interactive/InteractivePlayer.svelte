<script lang="ts">
  // A Player for a running cluster, with the controls to act on it: a menu at the selected node or message
  // (ActionMenu), undo and redo, and a menu for the whole cluster (ClusterMenu). The lessons, the playground and the
  // coding pages share this component, so it must not depend on any of them.
  //
  // An action is a line of text such as "crash S1". It takes effect at the playhead, the virtual time on display.
  import { type ComponentProps, onMount, type Snippet, tick, untrack } from 'svelte';
  import { announce } from '../base/announce.ts';
  import type { Lang } from '../base/lang.ts';
  import { ActionError, PanicError } from '../cluster/api.ts';
  import type { LiveSession, TimedAction } from '../cluster/session.ts';
  import { nodeName } from '../player/describe.ts';
  import { playerMessages } from '../player/messages.ts';
  import Player from '../player/Player.svelte';
  import { missingStop } from '../player/spoken.ts';
  import { getStage } from '../player/stage.ts';
  import ActionMenu from './ActionMenu.svelte';
  import ClusterMenu from './ClusterMenu.svelte';
  import { divideFurther } from './divide.ts';
  import { MenuFocus } from './focus.ts';
  import { actionText, interactiveMessages } from './messages.ts';
  import PanicNotice from './PanicNotice.svelte';
  import { describeResult, type Refusal } from './refusals.ts';
  import { resolveRoles, targetNodeOf } from './suggestedAction.ts';

  /** The props that go to the Player unchanged. */
  type PlayerProps = Pick<
    ComponentProps<typeof Player>,
    | 'details'
    | 'pauseWhenIdle'
    | 'taskRuns'
    | 'panel'
    | 'hint'
    | 'view'
    | 'onpick'
    | 'until'
    | 'fastForward'
    | 'customCaption'
    | 'labels'
  >;

  interface Props extends PlayerProps {
    session: LiveSession;
    lang: Lang;
    playing?: boolean;
    /** The initial playhead in virtual nanoseconds. The default is the session's current time. */
    startTime?: number | undefined;
    /** The number of records played at `startTime`. The default includes all records of that instant. */
    startRecord?: number | undefined;
    /** Whether actions are disabled. The toolbar then shows only `leadingTools`. */
    locked?: boolean;
    /** Whether to hide the toolbar and reduce a server's actions to crashing and restarting. */
    minimalControls?: boolean;
    /** Whether the toolbar includes Undo and Redo. */
    showUndo?: boolean;
    /** The ID of the selected node, or -1. */
    selected?: number;
    /** The ID of the selected message, or 0. */
    selectedMessage?: number;
    /** Called after each successful action of the user. */
    onact?: (() => void) | undefined;
    /** Called by Undo once the run has no action left to undo. Without it, Undo is then disabled. */
    onundorun?: (() => void) | undefined;
    /** Called by Redo once the run has no action left to redo. Without it, Redo is then disabled. */
    onredorun?: (() => void) | undefined;
    /** The action that the learner should perform next, such as "crash leader". It gets a highlighted button. */
    suggestedAction?: string;
    /** Actions that get their own button, such as "propose * 1 a". A * stands for the selected server. */
    quickActions?: readonly string[];
    /** Whether a server's menu begins with a field for any command. Otherwise, the "⋯" button reveals that field. */
    showsProposalField?: boolean;
    /** Extra content for the start of the toolbar. */
    leadingTools?: Snippet | undefined;
    /** Extra content for the top of the cluster menu. */
    menuItems?: Snippet | undefined;
    /** Called when the playhead moves, and after an action. `at` is the number of records up to the playhead. */
    onplayhead?: ((at: number, time: number) => void) | undefined;
  }
  let {
    session,
    lang,
    playing = $bindable(false),
    startTime,
    startRecord,
    locked = false,
    minimalControls = false,
    showUndo = true,
    selected = $bindable(-1),
    selectedMessage = $bindable(0),
    onact,
    onundorun,
    onredorun,
    suggestedAction = '',
    quickActions = [],
    showsProposalField = false,
    leadingTools,
    menuItems,
    onplayhead,
    ...playerProps
  }: Props = $props();

  const m = $derived(interactiveMessages(lang));
  const model = $derived(session.model);

  let player: Player | undefined = $state();
  let root: HTMLElement | null = null;
  const focus = new MenuFocus();
  /** The playhead, which is the virtual time on display, in nanoseconds. */
  // svelte-ignore state_referenced_locally
  let time = $state(startTime ?? session.model.end);
  /** The number of records up to the playhead. */
  // svelte-ignore state_referenced_locally
  let at = $state(startRecord ?? session.model.countAt(startTime ?? Infinity));
  /** Whether the playhead is at the furthest point played so far. It is false after the user rewinds. */
  let atLatest = $state(true);

  /** The toolbar's message about the last action, undo or redo. */
  let statusText = $state('');
  /** Whether the last action failed. */
  let refused = $state(false);
  /** Whether the action menu also shows its less common actions. */
  let menuExpanded = $state(false);
  /**
   * Counts the session's changes. The session is not reactive, so derived values read this counter to stay current.
   */
  let version = $state(0);

  onMount(() => session.subscribe(() => version++));

  const name = (i: number): string => nodeName(model, i);
  /**
   * Increases whenever the model discards records. clusterState must then be recomputed even if the playhead stays in
   * place, because new records may have replaced the old records.
   */
  const rewriteCount = $derived.by(() => {
    void version;
    return model.rewriteCount;
  });
  /**
   * The variable `at`, limited to the number of records. If the user rewinds and then acts, the later records are
   * removed, so the variable can briefly be too large.
   */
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
  const panic = $derived.by(() => {
    void version;
    return session.panic;
  });

  $effect(() => {
    if (panic) playing = false;
  });
  $effect(() => onplayhead?.(at, time));

  /** The real time for which a refusal stays once the playhead has moved on. Its reason may no longer be true then. */
  const REFUSAL_MS = 6000;
  /** The playhead at which statusText appeared. */
  let statusTime = $state(0);
  const isStatusOld = $derived(time !== statusTime);
  $effect(() => {
    if (!refused || !isStatusOld) return;
    const timer = setTimeout(clearStatus, REFUSAL_MS);
    return () => clearTimeout(timer);
  });

  function clearStatus(): void {
    statusText = '';
    refused = false;
  }

  // Select the node that the suggested action applies to, so that the node's menu opens. When the suggestion goes
  // away, clear the selection, unless the user has selected a different node in the meantime.
  const target = $derived(targetNodeOf(suggestedAction, clusterState, model));
  const resolvedSuggestion = $derived(resolveRoles(suggestedAction, clusterState, model));
  let previousTarget = -1;
  $effect(() => {
    if (target >= 0) selectedMessage = 0;
    if (target >= 0 || untrack(() => selected) === previousTarget) selected = target;
    previousTarget = target;
  });
  // Whenever nothing is selected, select the suggested node again, so that a click cannot dismiss the suggestion.
  $effect(() => {
    if (target >= 0 && selected < 0 && selectedMessage === 0) selected = target;
  });

  /** Moves the playhead to just after the record with the given index. */
  export function goToRecord(record: number): void {
    player?.goToRecord(record);
  }

  /** Speaks the page's news about this cluster, if the learner attends to it. */
  export function tell(text: string): void {
    player?.tell(text);
  }

  function showStatus(text: string, isRefusal = false): void {
    statusText = text;
    statusTime = time;
    refused = isRefusal;
    announce(text + missingStop(playerMessages(lang), text));
  }

  function refuse(reason: Refusal): void {
    showStatus(m.refusals[reason], true);
  }

  /** Pauses at virtual time t, and makes the player treat t as the present instead of a point in the past. */
  export function pauseAt(t: number): void {
    playing = false;
    player?.seek(t);
    player?.refresh();
  }

  /** Whether the last input came from a mouse or a touch screen instead of the keyboard. */
  let usedPointer = false;
  /** The action that is being performed, or ''. It keeps a double click from performing the action twice. */
  let pendingAction = '';

  /** Performs an action at the playhead. Any part of the run that was simulated beyond the playhead is discarded. */
  export async function act(line: string): Promise<void> {
    if (locked || line === pendingAction) return;

    pendingAction = line;
    try {
      const result = await session.act(line, time < model.end ? time : Infinity);
      time = result.actions.at(-1)!.at;
      at = model.countAt(time);
      const notice = describeResult(model, result, lang);
      showStatus(notice.text, notice.refused);
      player?.resumeIfIdle();

      // Close the action menu, because it would cover the action's effects. The menu stays open if the user is on the
      // keyboard, or has expanded the menu to use its input fields.
      if (usedPointer && !menuExpanded) {
        selected = -1;
        selectedMessage = 0;
      }

      onact?.();
      // Call onplayhead explicitly. The $effect above calls it only if the playhead moves, and an action may leave the
      // playhead in place.
      onplayhead?.(at, time);
    } catch (e) {
      if (e instanceof PanicError) return; // PanicNotice reports it
      if (!(e instanceof ActionError)) throw e;
      refuse(e.reason);
    } finally {
      pendingAction = '';
    }

    player?.refresh();
    await tick();
    if (!usedPointer && root) focus.recover(root);
  }

  export async function undo(): Promise<void> {
    if (session.canUndo) seekToAction(await session.undo(), m.undone);
    else onundorun?.();
  }

  async function redo(): Promise<void> {
    if (session.canRedo) seekToAction(await session.redo(), m.redone);
    else onredorun?.();
  }

  async function reset(): Promise<void> {
    await session.reset();
    clearStatus();
    pauseAt(model.end);
  }

  /** Moves the playhead to an action that was undone or redone, and reports the action in the toolbar. */
  function seekToAction(action: TimedAction | undefined, formatStatus: (line: string) => string): void {
    if (!action) return;
    time = Math.min(action.at, model.end);
    at = model.countAt(time);
    player?.refresh();
    showStatus(formatStatus(actionText(m, action.line)));
  }

  /** A lesson's tasks move one border from place to place, so there a new partition replaces the old one. */
  const replacesPartition = getStage() !== undefined;

  function partition(halves: [number[], number[]]): void {
    if (halves.some((half) => half.length === 0)) return;
    const isCut = (from: number, to: number): boolean => clusterState.cut[from * model.nodes + to] === 1;
    const groups = replacesPartition ? halves : divideFurther(halves, model.servers, isCut);
    void act(`partition ${groups.map((g) => g.map(name).join(',')).join('/')}`);
  }

  /** Handles Tab and Escape for the action menu, Ctrl+Z for undo, and Ctrl+Y or Ctrl+Shift+Z for redo. */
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
    {showsProposalField}
    {minimalControls}
    bind:expanded={menuExpanded}
    {act}
    {refuse}
  />
{/snippet}

{#snippet lockedTools()}
  <div class="tools">{@render leadingTools?.()}</div>
{/snippet}

{#snippet tools()}
  <div class="tools" role="group" aria-label={m.tools}>
    {@render leadingTools?.()}
    {#if showUndo}
      <!-- These buttons use aria-disabled, because a disabled button would lose the keyboard focus. -->
      <button type="button" aria-disabled={!canUndo && !onundorun} onclick={undo} title="{m.undo} (Ctrl+Z)">
        ↶ <span>{m.undo}</span>
      </button>
      <button
        type="button"
        aria-disabled={!canRedo && !onredorun}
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
      <button type="button" class="heal-all" aria-label={m.healAll} onclick={() => act('healAll')}>
        <span>{m.healAll}</span><b>{m.healOne}</b>
      </button>
    {/if}
    <ClusterMenu
      {m}
      {lang}
      {session}
      {settings}
      cut={clusterState.cut}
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
    <p class={['said', { refused }]}>{statusText}</p>
  </div>
{/snippet}

<!-- svelte-ignore a11y_no_static_element_interactions -->
<div class="bench" bind:this={root} onkeydown={onKeyDown} onpointerdown={() => (usedPointer = true)}>
  {#if panic}
    <PanicNotice {m} reason={panic.error.message} onundo={canUndo ? undo : undefined} onreset={reset} />
  {/if}
  <Player
    bind:this={player}
    {model}
    {lang}
    live={session}
    fill
    {...playerProps}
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
    tools={minimalControls ? undefined : locked ? lockedTools : tools}
  />
</div>

<style>
  .bench {
    position: relative;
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
  p {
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
  /* The error message is the only explanation of a rejected action, so it is never truncated or hidden. */
  .said.refused {
    padding: 0.2rem 0.6rem;
    color: var(--ink);
    background: var(--now-soft);
    border-radius: 8px;
    white-space: normal;
  }
  .heal-all b {
    display: none;
    font-weight: inherit;
  }
  /* Phones have room only for icons and single words. The labels and the status remain for screen readers. */
  @container (max-width: 36rem) {
    .heal-all b {
      display: inline;
    }
    .tools button span,
    .said:not(.refused) {
      position: absolute;
      inline-size: 1px;
      block-size: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
    /* A refusal doesn't fit between the buttons. It goes into the corner below them, and lets taps through. */
    .said.refused {
      position: absolute;
      inset: calc(100% + 0.25rem) 0 auto auto;
      max-inline-size: 40%;
      line-height: 1.25;
      pointer-events: none;
    }
  }
</style>
