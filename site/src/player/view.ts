// This file defines the types that Player.svelte shares with the pages that embed it.

/**
 * A tab of the details panel. The first tab, 'logs', normally shows the log table. If a page fills the first tab with
 * other content, the log table can appear in the tab 'entries' instead.
 */
export type PanelTab = 'logs' | 'entries' | 'spacetime' | 'events' | 'clients' | 'shards';

/** The record (by number) or the message (by ID) that the user selected. Message 0 clears the selection. */
export type PickedItem = { record: number } | { message: number };
