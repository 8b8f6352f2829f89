// Moves the keyboard focus to the control that the learner needs next in a lesson's task. Reaching that control could
// otherwise take a dozen presses of Tab. LessonCluster.svelte chooses the control.

/** The "Read on" button, which appears when a task is solved. */
export const READ_ON_SELECTOR = '.lesson-stage .won .main';
/** The "Go back" button, which appears after a mistake. */
export const GO_BACK_SELECTOR = '.task.mine .setback button';
const MENU = '.lesson-stage .tools .menu';

/** Returns the selector of the first control to press for an action, such as server S2 for "timeOut S2". */
export function selectorForAction(action: string): string {
  if (action === 'healAll') return '.lesson-stage .tools > button:has(+ .menu)';
  if (action.startsWith('set ')) return '.task.mine .control input';

  // To act on a single node, the learner presses that node. Actions on several nodes are in the cluster's menu.
  const [verb, ...words] = action.split(/[ ,/]/);
  const nodes = words.filter((word) => /^[SC]\d$/.test(word));
  const atNode = verb === 'client' || nodes.length === 1;
  return atNode ? `.lesson-stage [data-name="${nodes[0]}"]` : `${MENU} > summary`;
}

/** Moves the focus, but only for a learner who is working on the task with the keyboard. */
export class TaskFocus {
  /** Whether the learner pressed Tab or Enter since the last press of the pointer. */
  private usesKeyboard = false;
  private frameRequest = 0;

  /** Detects keyboard use. Only Tab and Enter count, because mouse users also press keys, for example to scroll. */
  onKey(e: KeyboardEvent): void {
    if (e.altKey || e.ctrlKey || e.metaKey) return;
    if (e.key === 'Tab' || e.key === 'Enter') this.usesKeyboard = true;
  }

  onPointer(): void {
    this.usesKeyboard = false;
  }

  /** Focuses a control as soon as it is drawn, if the learner is working on the task with the keyboard. */
  moveTo(selector: string): void {
    this.cancel();
    if (!this.mayMove()) return;

    const control = document.querySelector<HTMLElement>(selector);
    if (!control) {
      this.frameRequest = requestAnimationFrame(() => this.moveTo(selector));
      return;
    }

    // Close the cluster's menu unless it contains the control, because the open menu covers the cluster.
    const menu = document.querySelector<HTMLDetailsElement>(MENU);
    if (menu && !menu.contains(control)) menu.open = false;
    control.focus();
  }

  /** Stops waiting for a control that is not drawn yet. */
  cancel(): void {
    cancelAnimationFrame(this.frameRequest);
  }

  private mayMove(): boolean {
    // Mouse users and presenters turn pages with the arrow keys. The cluster view would capture those keys if it had
    // the focus.
    if (!this.usesKeyboard || document.querySelector('.presenting')) return false;

    // The task can advance while the learner is using the timeline or the details panel. Leave the focus there.
    const active = document.activeElement ?? document.body;
    if (active.closest('.raftlab-player :is(.dock, .side)')) return false;

    return active === document.body || active.closest('.task, .lesson-stage') !== null;
  }
}
