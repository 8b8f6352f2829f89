// Decides whether an action can work, and words its result. An action can fail in three places:
// - The menu sees in advance that it can't work, and disables its button. The find functions below give the reason.
// - The cluster doesn't perform it, and throws an ActionError.
// - The cluster performs it, but a server refuses the request, or nothing changes. Only the records tell, and
//   describeResult reads them.

import type { Lang } from '../base/lang.ts';
import type { ClusterRefusal } from '../cluster/api.ts';
import type { TimedAction } from '../cluster/session.ts';
import { describeRefusal, nodeName } from '../player/describe.ts';
import { playerMessages } from '../player/messages.ts';
import type { ClusterState, Model, NodeState } from '../player/model.ts';
import { Kind, Role } from '../player/trace.ts';
import { actionText, interactiveMessages } from './messages.ts';

/** The reason why an action is not performed. Each one has a sentence in InteractiveMessages.refusals. */
export type Refusal =
  | ClusterRefusal
  | 'noTimer'
  | 'linksUnchanged'
  | 'badCount'
  | 'badDelay'
  | 'badPause'
  | 'badKey'
  | 'emptyValue';

/** The limits of the menu's number fields. */
export const MAX_COMMANDS = 1000;
export const MAX_DELAY_MS = 10_000;
export const MAX_PAUSE_MS = 1_000_000;

/** Reports whether a number field is valid. An empty field has the value null. */
const isWithin = (n: number | null, min: number, max: number): boolean =>
  n !== null && Number.isInteger(n) && n >= min && n <= max;

export function findProposalRefusal(command: string, count: number | null): Refusal | undefined {
  if (command.trim() === '') return 'emptyValue';
  return isWithin(count, 1, MAX_COMMANDS) ? undefined : 'badCount';
}

export const findDelayRefusal = (ms: number | null): Refusal | undefined =>
  isWithin(ms, 0, MAX_DELAY_MS) ? undefined : 'badDelay';

export const findPauseRefusal = (ms: number | null): Refusal | undefined =>
  isWithin(ms, 1, MAX_PAUSE_MS) ? undefined : 'badPause';

/** Checks the key and the value of a client's operation. Omit those that the operation doesn't take. */
export function findArgumentRefusal({ key, value }: { key?: string; value?: string }): Refusal | undefined {
  // An action separates its words by spaces, so an empty key would turn the value into the key.
  if (key !== undefined && !/^\S+$/.test(key.trim())) return 'badKey';
  return value?.trim() === '' ? 'emptyValue' : undefined;
}

/** A leader has no election timer, and neither has a server that isn't a member. */
const canTimeOut = (n: NodeState): boolean => n.role !== Role.Leader && n.deadline !== Infinity;

/** Returns the reason why an action of the given node, such as "timeOut S1", can't work in `state`. */
export function findStateRefusal(line: string, node: number, state: ClusterState): Refusal | undefined {
  const [verb] = line.split(' ');
  if (verb === 'timeOut' && !canTimeOut(state.nodes[node]!)) return 'noTimer';

  const isWaiting = [...state.operations.values()].some((o) => o.client === node && !o.result);
  return verb === 'client' && isWaiting ? 'clientBusy' : undefined;
}

const LINK_VERBS = ['cut', 'heal', 'healAll', 'partition'];

/** Returns the notice about actions that the cluster performed. It takes the result of LiveSession.act. */
export function describeResult(
  model: Model,
  { actions, end }: { actions: readonly TimedAction[]; end: number },
  lang: Lang,
): { text: string; refused: boolean } {
  const m = interactiveMessages(lang);
  const { line, record: start = end } = actions[0]!;
  const numbersOf = (...kinds: number[]): number[] =>
    Array.from({ length: end - start }, (_, i) => start + i).filter((at) =>
      kinds.includes(model.record(at)?.kind ?? -1),
    );

  const requests = numbersOf(Kind.Request);
  const refused = requests.filter((at) => model.responseTo(at)?.flag === false);
  if (refused.length > 0) {
    const player = playerMessages(lang);
    const server = nodeName(model, model.record(refused[0]!)!.node);
    // We don't know why a learner's server refuses.
    const why = model.graded ? player.say.refused(server) : describeRefusal(player, model, refused[0]!);
    const accepted = requests.length - refused.length;
    return { text: accepted > 0 ? m.partlyAccepted(accepted, requests.length, why) : why, refused: true };
  }

  const [verb = '', subject = ''] = line.split(' ');
  const crashed = numbersOf(Kind.Crash, Kind.Fault).length > 0;
  if (verb === 'propose' && crashed && numbersOf(Kind.Respond).length === 0)
    return { text: m.crashedFirst(subject), refused: true };
  if (verb === 'timeOut' && !crashed && numbersOf(Kind.Observe).length === 0)
    return { text: m.refusals.noTimer, refused: true };
  if (LINK_VERBS.includes(verb) && numbersOf(Kind.Cut, Kind.Heal).length === 0)
    return { text: m.refusals.linksUnchanged, refused: true };

  return { text: m.done(actionText(m, actions.map((a) => a.line).join('\n'))), refused: false };
}
