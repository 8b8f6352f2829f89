// Moves the keyboard's focus along a task, so that the next action is never a dozen Tabs away.

export const READ_ON_SELECTOR = '.lesson-stage .won .main';
export const GO_BACK_SELECTOR = '.task.mine .setback button';
const MENU = '.lesson-stage .tools .menu';

/** Returns the selector of the control with which an action begins, such as S2 for "timeOut S2". */
export function selectorForAction(action: string): string {
  if (action === 'healAll') return '.lesson-stage .tools > button:has(+ .menu)';

  // Settings, and links between particular nodes, are in the cluster's menu.
  const [verb, ...words] = action.split(/[ ,/]/);
  const nodes = words.filter((word) => /^[SC]\d$/.test(word));
  const atNode = verb === 'client' || nodes.length === 1;
  return atNode ? `.lesson-stage [data-name="${nodes[0]}"]` : `${MENU} > summary`;
}

export class TaskFocus {
  /** The learner operates the controls with the keyboard. */
  private usesKeyboard = false;
  private frameRequest = 0;

  /** Only Tab and Enter count, because mouse users also press keys to scroll or to switch windows. */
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

    // The open menu would hide the cluster.
    const menu = document.querySelector<HTMLDetailsElement>(MENU);
    if (menu && !menu.contains(control)) menu.open = false;
    control.focus();
  }

  cancel(): void {
    cancelAnimationFrame(this.frameRequest);
  }

  private mayMove(): boolean {
    // In a lecture and in the text, the arrow keys turn pages. The stage would take them for itself.
    if (!this.usesKeyboard || document.querySelector('.presenting')) return false;

    // Items also tick while the learner steps through the run or reads the details.
    const active = document.activeElement ?? document.body;
    if (active.closest('.raftlab-player :is(.dock, .side)')) return false;

    return active === document.body || active.closest('.task, .lesson-stage') !== null;
  }
}
