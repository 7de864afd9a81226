/**
 * Observes the faults of a member across its incarnations, each of which starts without alarms. The
 * alarms also end with each election, so they do not show a leader that is lost again and again.
 */
import type { Clock } from '../../actors/bus/clock.ts';
import type { MemberNode } from '../../actors/node/member.ts';
import { valueAt } from '../../machines/collections/immutable-map.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import { DETECTION_MS, DURATION_MS, type Occurrences, recordFaults } from './fault-reports.ts';
import { describeLeaderLoss, describeLeaderless, listAlarmFaults } from './member-faults.ts';

const CHECK_INTERVAL_MS = 500;

/** One incarnation of a leader. */
interface Leader {
  readonly id: string;
  readonly incarnation: number | undefined;
}

/** Returns the incarnation with which this member, or a peer in its view, runs. */
const findIncarnation = ({ getSnapshot }: MemberNode, id: string): number | undefined => {
  const own = getSnapshot('membership')?.context;
  return own && (id === own.id ? own : valueAt(own.view, id))?.incarnation;
};

export class FaultWatch {
  readonly #clock: Clock;
  readonly #warn: (message: string) => void;
  #occurrences: Occurrences = new Map();
  #leader: Leader | undefined;
  #leaderlessSinceAt: number;
  /** The leaders that were lost recently. If one has stopped or crashed, that was a failover. */
  #losses: (Leader & { readonly at: number })[] = [];

  constructor(clock: Clock, warn: (message: string) => void) {
    this.#clock = clock;
    this.#warn = warn;
    this.#leaderlessSinceAt = clock.now();
  }

  /** Watches one incarnation. Returns a function that ends this. */
  attach(node: MemberNode): () => void {
    let timer: unknown;
    const arm = () => {
      timer = this.#clock.setTimeout(() => {
        arm();
        this.#check(node);
      }, CHECK_INTERVAL_MS);
    };
    arm();
    this.#loseLeader();
    node.watch((event) => this.#record(node, event));
    return () => this.#clock.clearTimeout(timer);
  }

  #record(node: MemberNode, event: Emitted): void {
    if (event.type === 'election.lost') this.#loseLeader();
    if (event.type === 'election.elected' && event.leader !== this.#leader?.id) {
      this.#loseLeader();
      this.#leader = { id: event.leader, incarnation: findIncarnation(node, event.leader) };
    }
    // After an outage, the leader's heartbeat arrives before it is in the view again.
    if (event.type === 'membership.joined' && event.peer === this.#leader?.id)
      this.#leader = { id: event.peer, incarnation: event.peerIncarnation };
  }

  #loseLeader(): void {
    if (!this.#leader) return;
    this.#leaderlessSinceAt = this.#clock.now();
    this.#losses.push({ ...this.#leader, at: this.#leaderlessSinceAt });
    this.#leader = undefined;
  }

  #check(node: MemberNode): void {
    const now = this.#clock.now();
    const faults = listAlarmFaults(node);
    if (!this.#leader && now - this.#leaderlessSinceAt >= DURATION_MS)
      faults.unshift(describeLeaderless(node, this.#leaderlessSinceAt, now));
    const survivors = this.#losses.filter(({ id, incarnation, at }) => {
      const isRunning = incarnation !== undefined && incarnation === findIncarnation(node, id);
      return isRunning && now - at >= DETECTION_MS;
    });
    faults.push(...survivors.map(({ id }) => describeLeaderLoss(node, id)));
    this.#losses = this.#losses.filter(
      (loss) => !survivors.includes(loss) && now - loss.at < DURATION_MS,
    );
    const { occurrences, messages } = recordFaults(this.#occurrences, faults, now);
    this.#occurrences = occurrences;
    for (const message of messages) this.#warn(message);
  }
}
