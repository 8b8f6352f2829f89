// The sizes of a coding page's panes. The browser remembers them separately for the labs, the steps and the clinic.
import { readSetting, writeSetting } from '../base/settings.ts';

/**
 * With three columns, 'text' and 'cluster' are next to the editor. With two, the left column is 'side'. The 'editor'
 * has no stored size, because it takes the room that the others leave.
 */
export type PaneName = 'text' | 'cluster' | 'side' | 'result' | 'editor';

interface Pane {
  /** The width or height in percent of the parent. Without it, the style sheet decides. */
  size?: number | undefined;
  collapsed?: boolean;
}

export class Panes {
  /** The number of columns that the window has room for. */
  columns = $state(3);
  /** Collapses the cluster for now, unless the learner has chosen to show it. This is not stored. */
  postponesCluster = $state(false);
  private panes = $state.raw<Partial<Record<PaneName, Pane>>>({});
  private readonly key: string;

  constructor(page: 'labs' | 'steps' | 'clinic') {
    this.key = `raftlab-panes/${page}`;
  }

  load(): void {
    this.countColumns();
    try {
      this.panes = { ...JSON.parse(readSetting(this.key) ?? '{}') };
    } catch {
      // The default layout stays.
    }
  }

  /** The widths match the media queries in codingLayout.css. */
  countColumns(): void {
    this.columns = 1 + [36, 68].filter((rem) => matchMedia(`(width > ${rem}rem)`).matches).length;
  }

  /** Returns the size that the learner chose, such as "30%". */
  sizeOf(name: PaneName): string | undefined {
    const size = Number(this.panes[name]?.size);
    return size > 0 && size < 100 ? `${size}%` : undefined;
  }

  /** A pane counts as collapsed only if the window is wide enough for the button that brings it back. */
  isCollapsed(name: PaneName): boolean {
    const hasButton = name === 'text' || name === 'cluster' ? this.columns === 3 : this.columns > 1;
    const isPostponed = name === 'cluster' && this.postponesCluster;
    return hasButton && (this.panes[name]?.collapsed ?? isPostponed) === true;
  }

  toggle(name: PaneName): void {
    this.update(name, { collapsed: !this.isCollapsed(name) });
  }

  expand(name: PaneName): void {
    if (this.isCollapsed(name)) this.toggle(name);
  }

  update(name: PaneName, change: Pane): void {
    // The editor and the result share a column, so one of them must stay open.
    if (name === 'result') this.expand('editor');
    if (name === 'editor' && change.collapsed) this.expand('result');

    this.panes = { ...this.panes, [name]: { ...this.panes[name], ...change } };
    writeSetting(this.key, JSON.stringify(this.panes));
  }
}
