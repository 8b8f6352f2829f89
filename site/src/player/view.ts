/** What the panel next to the stage shows. */
export type PanelTab = 'logs' | 'entries' | 'spacetime' | 'events' | 'clients' | 'shards';

/** What the viewer has pointed at: a record, or a message in flight (0: none any more). */
export type PickedItem = { record: number } | { message: number };
