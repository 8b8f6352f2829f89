// Lists the labs by audience.

/** The labs for a learner without a course, in the order of `Path` in labs/labs.go. */
export const MAIN_LABS = ['raft', 'kv', 'lock', 'shardkv'];
/** The labs with pages that exist for MIT's course. */
export const MIT_LABS = ['kvsrv', 'kvlock'];
