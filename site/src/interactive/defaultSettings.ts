/**
 * The default values, for settings that the cluster's script omits. They must match the Go function Default in
 * wasm/internal/toys/settings.go.
 */
export const DEFAULT_SETTINGS: Record<string, string[]> = {
  electionMs: ['150', '300'],
  heartbeatMs: ['50'],
  latencyMs: ['10', '20'],
  loss: ['0'],
  preVote: ['true'],
  checkQuorum: ['true'],
  persistence: ['true'],
  commitRule: ['true'],
  randomTimeouts: ['true'],
  maxPending: ['0'],
  reads: ['log'],
  policy: ['waitForBoth'],
  variant: ['mapreduce'],
};

/** The settings that are either true or false. */
export const SWITCHES = ['preVote', 'checkQuorum', 'persistence', 'commitRule', 'randomTimeouts'];
