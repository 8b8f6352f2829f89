// Chooses what the stage points out during a sentence of a story: the messages that get a label, the log entries that
// light up, and the events at the servers. A lesson doesn't list them. They follow from the sentence's time span, the
// nodes that it names, and its claims about messages in flight (section 8.3 of labs/lessons/FORMAT.md).
import type { Lang } from '../base/lang.ts';
import { nodeName } from '../player/describe.ts';
import { playerMessages } from '../player/messages.ts';
import type { ClusterState, InFlightMessage, Model } from '../player/model.ts';
import { decodeRaftMessage } from '../player/raftMessage.ts';
import type { LogSlot, Spotlight } from '../player/stage.ts';
import { Kind } from '../player/trace.ts';
import { labelMessage, type MessageLabel, type Texts, type Topic, termAt } from './messageLabels.ts';
import { eventsBetween } from './sentenceEvents.ts';
import { stageMessages } from './stageMessages.ts';

export interface NarratedSentence {
  text: string;
  /** The sentence covers the virtual times after `from`, up to and including `until`, in ns. */
  from: number;
  until: number;
  /** The sentence's claims about the network, such as "S0>S1 RequestVote, healed". May be empty. */
  claims: string;
}

/** A message that is in flight at some time during the sentence. */
interface Candidate extends InFlightMessage, MessageLabel {
  /** The number of the record at which the message arrives or is lost, or Infinity if that is after the sentence. */
  endsAt: number;
  lost: boolean;
  isClaimed: boolean;
}

/** How likely it is that a sentence is about a message with this topic. The highest score wins, and then the latest. */
const TOPIC_SCORES: Record<Topic, number> = {
  snapshot: 9,
  entries: 8,
  mismatch: 8,
  voteReply: 8,
  other: 8,
  announcement: 7,
  leaderCheck: 7,
  voteRequest: 6,
  commit: 5,
  stored: 5,
  probe: 4,
  heartbeat: 1,
};
/** The additions to a message's score. */
const BONUS = { claimed: 100, inFlight: 10, lostHeartbeat: 3, senderNamed: 2 };

export class SentenceSpotlight {
  private readonly model: Model;
  private readonly texts: Texts;
  private readonly before: ClusterState;
  private readonly named: Set<number>;
  private readonly candidates: Candidate[];
  /** Whether a server or the network changes during the sentence. */
  private readonly isEventful: boolean;

  /** The model must already contain the whole sentence. */
  constructor(model: Model, sentence: NarratedSentence, lang: Lang) {
    this.model = model;
    this.texts = { player: playerMessages(lang), stage: stageMessages(lang) };
    this.before = model.stateAfter(model.countAt(sentence.from));

    const names: string[] = sentence.text.match(/\b[SC]\d\b/g) ?? [];
    this.named = new Set([...this.before.nodes.keys()].filter((i) => names.includes(nodeName(model, i))));
    this.candidates = this.findCandidates(sentence);
    this.isEventful = model.marks.some((k) => k.t > sentence.from && k.t <= sentence.until);
  }

  /** Returns what to point out in a state of the cluster during the sentence. */
  at(state: ClusterState): Spotlight {
    const shown = this.candidates.filter(
      (c) => c.record < state.at && this.isStillTrue(c, state) && !this.isRepaired(c, state),
    );
    const conversations = [false, true].map((withClient) =>
      this.choose(
        shown.filter((c) => this.involvesClient(c) === withClient),
        state,
      ),
    );

    // If the sentence claims a message, a second conversation would only distract.
    const claimed = conversations.filter((group) => group.some((c) => c.isClaimed));
    const chosen = (claimed.length > 0 ? claimed : conversations).flat();

    return {
      messages: chosen.map((c) => {
        const lost = this.isLost(c, state);
        const term = decodeRaftMessage(c.method, c.body)?.term ?? 0;
        const lines = lost ? [c.lines[0]!, this.texts.stage.lost] : c.lines;
        return { id: c.id, from: c.from, to: c.to, term, lost, lines };
      }),
      slots: chosen.flatMap((c) => this.slotsOf(c, state)),
      events: eventsBetween(this.texts, this.model, this.before, state),
    };
  }

  private findCandidates({ until, claims }: NarratedSentence): Candidate[] {
    const { model, before } = this;
    const end = model.countAt(until);
    const sends = [...before.flights.values()].map((f) => f.record);
    const endings = new Map<number, { endsAt: number; lost: boolean }>();
    for (let at = before.at; at < end; at++) {
      const r = model.record(at)!;
      if (r.kind === Kind.Send) sends.push(at);
      if (r.kind === Kind.Receive || r.kind === Kind.Drop)
        endings.set(r.id, { endsAt: at, lost: r.kind === Kind.Drop });
    }

    const claimed = claims.split(', ').map((claim) => claim.replace(/ no$/, ''));
    return sends.map((at) => {
      const state = model.stateAfter(at + 1);
      const f = state.flights.get(model.record(at)!.id)!;
      const ending = endings.get(f.id);
      const claim = `${nodeName(model, f.from)}>${nodeName(model, f.to)} ${f.method}`;
      return {
        ...f,
        ...labelMessage(this.texts, model, state, f),
        ...(ending ?? { endsAt: Infinity, lost: false }),
        isClaimed: !ending && claimed.includes(claim),
      };
    });
  }

  private involvesClient({ from, to }: Candidate): boolean {
    return Math.max(from, to) >= this.model.servers;
  }

  /** Reports whether a message is about a difference between two logs that has been repaired since. */
  private isRepaired({ topic, compares }: Candidate, state: ClusterState): boolean {
    if (!compares || (topic !== 'mismatch' && topic !== 'probe')) return false;
    const [a, b] = compares.map(({ node, index }) => termAt(state.nodes[node]!, index));
    return a === b;
  }

  private isCut({ from, to }: Candidate, state: ClusterState): boolean {
    return state.cut[from * this.model.nodes + to] === 1;
  }

  /** Reports whether a message was lost, or is on a cut link and will be lost. */
  private isLost(c: Candidate, state: ClusterState): boolean {
    return c.endsAt < state.at ? c.lost : this.isCut(c, state);
  }

  /**
   * Reports whether the arrow of a message fits the cluster's state. An old arrow would mislead if it started at a
   * crashed server, crossed a link that has been cut since, or ended in a cross on a link that has been healed.
   */
  private isStillTrue(c: Candidate, state: ClusterState): boolean {
    if (c.isClaimed) return true;
    if (!state.nodes[c.from]!.up) return false;
    if (!state.nodes[c.to]!.up) return this.involvesClient(c) && c.lost;
    if (c.endsAt >= state.at) return true;
    if (!c.lost) return !this.isCut(c, state);
    return this.isCut(c, state) || !this.isCut(c, this.model.stateAfter(c.endsAt));
  }

  /** Returns the message with the highest score, together with its copies to or from the other servers. */
  private choose(candidates: Candidate[], state: ClusterState): Candidate[] {
    let best: Candidate | undefined;
    for (const c of candidates) if (this.score(c, state) >= (best ? this.score(best, state) : 1)) best = c;
    if (!best) return [];
    if (this.involvesClient(best) || best.topic === 'other') return [best];

    // Requests belong together if they have the same sender, and replies if they have the same receiver.
    const [hub, peer] = best.method.endsWith('Reply') ? (['to', 'from'] as const) : (['from', 'to'] as const);
    const latest = new Map<number, Candidate>();
    for (const c of candidates) {
      const isCopy = c[hub] === best[hub] && c.method === best.method && c.topic === best.topic;
      // A message of the previous sentence that ended before this one was sent belongs to an earlier exchange.
      const isOld = c.record < this.before.at && c.endsAt < best.record;
      if (isCopy && !isOld) latest.set(c[peer], c);
    }
    return [...latest.set(best[peer], best).values()];
  }

  /** Returns 0 for a message that the sentence is not about. */
  private score(c: Candidate, state: ClusterState): number {
    if (c.isClaimed) return BONUS.claimed;
    const { named } = this;
    const lost = this.isLost(c, state);
    const isNamed = named.size === 0 || named.has(c.from) || named.has(c.to);
    // In a conversation with a client, or without Raft, the latest message counts.
    if (this.involvesClient(c) || c.topic === 'other') return isNamed || lost ? TOPIC_SCORES.other : 0;
    if (!isNamed) return 0;

    const score = TOPIC_SCORES[c.topic] + (named.has(c.from) ? BONUS.senderNamed : 0);
    if (c.topic !== 'heartbeat') {
      // A new leader sends its first heartbeats at once. They must not displace the votes that elected it.
      const isNews = c.endsAt >= state.at && c.topic !== 'announcement' && c.topic !== 'probe';
      return score + (isNews ? BONUS.inFlight : 0);
    }

    if (c.method.endsWith('Reply')) return lost ? BONUS.lostHeartbeat : 0;
    if (lost) return score + BONUS.lostHeartbeat;
    // An ordinary heartbeat counts only if the previous sentence left it in flight, and nothing else happens.
    return c.record < this.before.at && !this.isEventful ? score : 0;
  }

  /** Returns the positions that a message compares. Once its entries have arrived, returns all their copies instead. */
  private slotsOf(c: Candidate, state: ClusterState): LogSlot[] {
    const copies = (c.carries ?? []).flatMap(({ index, term }) =>
      state.nodes.flatMap((n, node) => (termAt(n, index) === term ? [{ node, index }] : [])),
    );
    const hasDelivered = c.carries !== undefined && c.endsAt < state.at;
    return hasDelivered || this.isLost(c, state) ? copies : (c.compares ?? copies);
  }
}
