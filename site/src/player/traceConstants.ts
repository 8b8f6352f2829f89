// The constants of the trace format. Don't edit this file: make golden writes it from package internal/sim,
// which says what each one means. See internal/dev/pagetypes.

export const Kind = {
  Apply: 19,
  ApplySnapshot: 20,
  Arm: 38,
  Boot: 1,
  Busy: 28,
  CallFailed: 4,
  Crash: 32,
  Cut: 33,
  Drop: 36,
  Dup: 37,
  Fault: 27,
  Freeze: 39,
  Heal: 34,
  Invoke: 49,
  Line: 48,
  Link: 35,
  LogCompact: 24,
  LogWrite: 23,
  Note: 26,
  Observe: 22,
  Phase: 52,
  Print: 25,
  Receive: 3,
  Request: 5,
  Respond: 21,
  Return: 50,
  Save: 17,
  Send: 16,
  Thaw: 40,
  Tick: 2,
  Violation: 51,
  WriteAhead: 18,
} as const;

export const MsgKind = {
  Call: 2,
  OneWay: 1,
  Reply: 3,
} as const;

export const Role = {
  Candidate: 3,
  Follower: 1,
  Leader: 4,
  Learner: 5,
  PreCandidate: 2,
  Unknown: 0,
} as const;

export const DropReason = {
  Asked: 'dropped by hand',
  Cut: 'cut',
  Down: 'receiver down',
  Loss: 'lost',
  Stale: 'nobody waits for it',
} as const;
