// This file defines the types that Player.svelte shares with the pages that embed it.

/**
 * A tab of the details panel. 'logs' is the first tab, which a page can fill with other content. In that case,
 * 'entries' can show the log table.
 */
export type PanelTab = 'logs' | 'entries' | 'spacetime' | 'events' | 'clients' | 'shards';

/** The record (by number) or the message (by ID) that the user selected. Message 0 clears the selection. */
export type PickedItem = { record: number } | { message: number };
