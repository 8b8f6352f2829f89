/** The lesson that prepares for a lab page, by the page's name. The two link to each other. */
export const LAB_LESSONS: Record<string, string> = {
  election: '06-terms-and-elections',
  agreement: '10-divergence',
  partition: '09-old-leader',
  compaction: '12-snapshots',
  service: '11-reads',
  faults: '13-exactly-once',
  snapshots: '12-snapshots',
  leases: '13-exactly-once',
  'kvsrv-faults': '13-exactly-once',
  loss: '13-exactly-once',
  shards: '13-exactly-once',
};
