// Keyboard focus between what is selected on the stage and its menu, which stands elsewhere in the document.

const SELECTED = '.selected:is([data-node], [data-message])';
const CONTROLS = '[data-panel=target] :is(button, input, select)';

export class MenuFocus {
  /** The focus came into the menu from its server or message, so it returns there. */
  private enteredFromOwner = false;

  /** Handles a key that was pressed in `root`. Tab leads into the menu, and Escape out of it. */
  onKey(e: KeyboardEvent, root: Element): void {
    const owner = root.querySelector<SVGElement>(SELECTED);
    const controls = [...root.querySelectorAll<HTMLElement>(CONTROLS)];
    if (!owner || !controls[0]) return;
    const at = controls.indexOf(e.target as HTMLElement);
    const tab = e.key === 'Tab';
    const tabsOut = tab && this.enteredFromOwner && at === (e.shiftKey ? 0 : controls.length - 1);
    if (at < 0) {
      this.enteredFromOwner = tab && !e.shiftKey && e.target === owner;
      if (!this.enteredFromOwner) return;
      e.preventDefault();
      controls[0].focus();
    } else if (e.key === 'Escape' || tabsOut) {
      // Tab then moves on from the owner, to the next server.
      if (tab && e.shiftKey) e.preventDefault();
      this.enteredFromOwner = false;
      owner.focus();
    }
  }

  /** Focuses what is selected if an action has removed the focused button, as "Crash" does. */
  recover(root: Element): void {
    if (document.activeElement === document.body) root.querySelector<SVGElement>(SELECTED)?.focus();
  }
}
