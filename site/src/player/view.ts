/** What the panel next to the stage shows. */
export type View = 'logs' | 'entries' | 'spacetime' | 'events' | 'clients' | 'shards';

/** What the viewer has pointed at: a record, or a message in flight (0: none any more). */
export type Picked = { record: number } | { message: number };
