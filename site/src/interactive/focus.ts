// Moves the keyboard focus between the selected node or message and its ActionMenu. The menu is drawn next to the
// selected element (its "owner"), but is elsewhere in the DOM, so the default tab order would not lead there.

const SELECTED = '.selected:is([data-node], [data-message])';
const CONTROLS = '[data-panel=target] :is(button, input, select)';

export class MenuFocus {
  /** Whether the user tabbed into the menu from the selected element. If so, tabbing out returns to that element. */
  private enteredFromOwner = false;

  /** Handles a key press inside `root`. Tab moves the focus into the menu, and Escape moves it back out. */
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
      // Return the focus to the selected element. Shift+Tab must stop there. For a plain Tab, the browser's default
      // action then moves the focus on to the next server.
      if (tab && e.shiftKey) e.preventDefault();
      this.enteredFromOwner = false;
      owner.focus();
    }
  }

  /**
   * Focuses the selected node or message if the focus was lost. An action can remove its own button: for example,
   * "Crash" is replaced by "Restart".
   */
  recover(root: Element): void {
    if (document.activeElement === document.body) root.querySelector<SVGElement>(SELECTED)?.focus();
  }
}
