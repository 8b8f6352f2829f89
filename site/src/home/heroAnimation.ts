// The script, the frames and the captions of the animated cluster on the home page (Hero.svelte).
import { fullRingOf, type InFlightMessage, leadersOf, type Model, type NodeState } from '../player/model.ts';
import { Role } from '../player/trace.ts';
import type { HeroMessages } from './messages.ts';

/**
 * The simulator script that sets up the first frame: logs with entries from several terms, and a command in flight.
 * Times are in ns. "fromZero" numbers the servers from S0, and "propose S2 1 a" submits one command, "a", to S2.
 */
export const INITIAL_SCRIPT = `raftlab-cluster 1
kind raft
fromZero
servers 5
seed 7
set latencyMs 18 24
set preVote false
at 50000000 timeOut S2
at 200000000 propose S2 1 a
at 250000000 propose S2 1 b
at 400000000 timeOut S4
at 550000000 propose S4 1 c
at 600000000 propose S4 1 d
at 750000000 timeOut S0
at 900000000 propose S0 1 e
at 1029000000 propose S0 1 f
until 1042000000
`;

/** The cluster at one point in time. It is plain data, so that the build can serialize it into the page. */
export interface Frame {
  /** The virtual time, in ns. */
  t: number;
  servers: NodeState[];
  /** The index of the leader with the highest term, or -1 if there is no leader. */
  leader: number;
  /** The time that a timer's full ring stands for, in ns. */
  fullRing: number;
  /** The messages in flight. `part` is the fraction of the way that a message has traveled, from 0 to 1. */
  flights: { flight: InFlightMessage; part: number }[];
}

/** Returns the frame for the latest time that the simulation has reached. */
export function lastFrame(model: Model): Frame {
  const t = model.end;
  const state = model.stateAfter(model.count);
  const flights = [...state.flights.values()].map((flight) => {
    const arrives = model.nextDelivery(flight.id, t)?.t ?? t;
    return { flight, part: (t - flight.sent) / Math.max(1, arrives - flight.sent) };
  });
  const leader = leadersOf(state, model.servers)[0] ?? -1;
  return { t, servers: state.nodes, leader, fullRing: fullRingOf(state), flights };
}

const countUp = (frame: Frame): number => frame.servers.filter((s) => s.up).length;
const hasMajority = (frame: Frame): boolean => 2 * countUp(frame) > frame.servers.length;

/** Returns a one-line description of a frame. */
export function captionOf(m: HeroMessages, frame: Frame): string {
  if (!hasMajority(frame)) return m.noMajority;
  if (frame.leader < 0)
    return frame.servers.some((s) => s.up && s.role === Role.Candidate) ? m.election : m.noLeader;
  const up = countUp(frame);
  return up < frame.servers.length
    ? m.enough(`S${frame.leader}`, up, frame.servers.length)
    : m.leads(`S${frame.leader}`);
}

/** The virtual time between two actions of the autopilot. It is enough to commit a command on all servers. */
const ACTION_INTERVAL_NS = 110e6;
/** The autopilot repeats these actions. "down1" means the first server that is down. */
const ACTIONS = ['crash leader', 'propose', 'restart down1', 'propose', 'propose'];
/** The one-letter commands to propose. They start at g, because INITIAL_SCRIPT uses a to f. */
const COMMANDS = 'ghijklmnopqrstuvwxyzabcdef';

/** Keeps the cluster busy with commands, and crashes one leader after another. */
export class Autopilot {
  private actionCount = 0;
  private commandCount = 0;
  private nextActionTime: number | undefined;

  /**
   * Returns the action that is due in this frame, if any. If `onlyProposes` is true, the action is never a crash or a
   * restart.
   */
  nextAction(frame: Frame, onlyProposes: boolean): string | undefined {
    // Keep postponing the next action until the cluster has a leader and a majority of its servers is up.
    if (this.nextActionTime === undefined || frame.leader < 0 || !hasMajority(frame))
      this.nextActionTime = frame.t + ACTION_INTERVAL_NS;
    if (frame.t < this.nextActionTime) return undefined;

    this.nextActionTime = frame.t + ACTION_INTERVAL_NS;
    let action: string | undefined = 'propose';
    if (!onlyProposes) {
      action = ACTIONS[this.actionCount % ACTIONS.length];
      this.actionCount++;
    }
    if (action !== 'propose') return action;

    const command = COMMANDS[this.commandCount % COMMANDS.length];
    this.commandCount++;
    return `propose leader 1 ${command}`;
  }
}
