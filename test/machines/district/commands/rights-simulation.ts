/**
 * A randomised simulation that tests the rules for right-of-way leases (time intervals in which a
 * signal group may show green). It models one shared intersection with four nodes, and two clusters
 * that compete to control it. Leader clocks have the maximum allowed drift, and lamps show green
 * whenever a node could consider its lease valid. Conflicts are measured in real time, which no
 * simulated node can read. Messages are never forged, but may be delayed, duplicated or lost. The
 * implementation of the rules is a parameter, so that a copy with an injected bug can run in the
 * same simulations.
 */

import type * as Rights from '../../../../machines/district/commands/right-of-way.ts';
import type * as DistrictState from '../../../../machines/district/replicated-state/apply-command.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import type { Interval } from '../../../../protocol/district/log/right-of-way.ts';
import { createRandom, type Random } from '../../../../simulation/district/random.ts';
import {
  admissions,
  admit,
  areCompatible,
  Clock,
  INTERSECTION,
  NODES,
} from './rights-intersection.ts';

export interface Rules {
  readonly state: typeof DistrictState;
  readonly rights: typeof Rights;
}

/** Number of steps in one simulation. */
export const STEPS = 60;

/** A cluster of the district: its replicated state and its current leader. */
interface Cluster {
  readonly name: string;
  state: State;
  term: number;
  sinceMs: number;
  readonly clocks: Map<number, Clock>;
  /**
   * For each node, the real time at which the current leader last received confirmation that the
   * node is active in its cluster.
   */
  seen: Record<string, number>;
}

/** A node and its current incarnation. */
interface Holder {
  readonly node: string;
  incarnation: number;
  group: Cluster;
  /**
   * A node must wait after joining a cluster before it may show green. `record` is the persisted id
   * of the last cluster in which it completed that wait. `settlesMs` is the time at which the wait
   * ends in its current cluster.
   */
  record: string;
  settlesMs: number;
  /**
   * The end time of each right-of-way lease that the node has released early. Other nodes learn of
   * an early release only when it is committed.
   */
  cuts: Map<string, number>;
}

/** An interval of real time during which a signal group may be green or amber. */
interface Lit {
  readonly group: string;
  readonly permissive: boolean;
  readonly fromMs: number;
  untilMs: number;
  readonly who: string;
}

interface Envelope {
  readonly to: Cluster;
  readonly command: Command;
}

type GrantRights = Extract<Command, { kind: 'right.grant' }>;
type Release = Extract<Command, { kind: 'right.release' }>;
type Named = Pick<Interval, 'term' | 'group' | 'fromMs'>;
type Grant = GrantRights['grants'][number];

const keyOf = (at: Cluster, { term, group: of, fromMs }: Named): string =>
  `${at.name}/${term}/${of}/${fromMs}`;

export class RightsSimulation {
  readonly #rules: Rules;
  readonly #rng: Random;
  readonly #drift: number;
  readonly #timing: { rightHorizonMs: number; clockBoundMsMax: number; clockDriftPpmMax: number };
  readonly #clusters: readonly Cluster[];
  readonly #holders: Holder[];
  readonly #lit = new Map<string, Lit>();
  readonly #inFlight: Envelope[] = [];
  readonly #isSingleCluster: boolean;
  /**
   * True if random choices favour the worst case: clocks drift apart and faults are more frequent.
   */
  readonly #isWorstCase: boolean;
  #nowMs = 0;
  /**
   * Number of right-of-way leases that were granted. A simulation without any would pass trivially.
   */
  granted = 0;

  constructor(rules: Rules, seed: number) {
    this.#rules = rules;
    this.#rng = createRandom(seed, 'rights');
    const rng = this.#rng;
    const clockDriftPpmMax = rng.pick([0, 1000, 20_000, 100_000]);
    this.#drift = clockDriftPpmMax / 1e6;
    this.#timing = {
      clockDriftPpmMax,
      rightHorizonMs: rng.pick([1000, 4000]),
      clockBoundMsMax: rng.pick([20, 200]),
    };
    this.#isSingleCluster = rng.chance(0.5);
    this.#isWorstCase = rng.chance(0.5);
    this.#clusters = ['one', 'two'].map((name) => this.#createCluster(name));
    const [first, second] = this.#clusters as [Cluster, Cluster];
    this.#holders = NODES.map((node, k) => {
      const home =
        this.#isSingleCluster || (this.#isWorstCase ? k > 0 : rng.chance(0.6)) ? first : second;
      const cuts = new Map<string, number>();
      return { node, incarnation: 1, group: home, record: home.name, settlesMs: 0, cuts };
    });
    for (const at of this.#clusters) this.#electLeader(at, 'none');
    for (const holder of this.#holders) this.#submit(holder.group, this.#enter(holder), true);
  }

  /** Runs the given number of steps. Returns a description of the first conflict, if any. */
  run(steps: number): string | undefined {
    for (let step = 0; step < steps; step += 1) {
      this.#advanceTime();
      for (const holder of this.#holders) this.#settle(holder);
      this.#step();
    }
    return this.#findConflict();
  }

  /**
   * Advances time by a random amount. Occasionally advances instead to the exact time at which the
   * last node finishes the wait that is mandatory after joining a cluster.
   */
  #advanceTime(): void {
    const soon = this.#holders.map(({ settlesMs }) => settlesMs).filter((ms) => ms > this.#nowMs);
    if (soon.length > 0 && this.#rng.chance(0.3)) this.#nowMs = Math.max(...soon);
    else this.#nowMs += this.#rng.next() ** 3 * this.#timing.rightHorizonMs * 0.4;
  }

  #createCluster(name: string): Cluster {
    const { apply, initialState } = this.#rules.state;
    const state = admissions.reduce(apply, initialState([]));
    return { name, state, term: 0, sinceMs: 0, clocks: new Map(), seen: {} };
  }

  #enter({ node, incarnation }: Holder): Command {
    return { kind: 'right.enter', node, incarnation };
  }

  #step(): void {
    const rng = this.#rng;
    const at = this.#isSingleCluster ? (this.#clusters[0] as Cluster) : rng.pick(this.#clusters);
    const holder = rng.pick(this.#holders);
    const dice = rng.below(100);
    if (dice < 50) this.#grant(at);
    else if (dice < 56) this.#electLeader(at, rng.pick(['newest', 'newest', 'any', 'none']));
    else if (dice < 62) this.#restart(holder);
    else if (dice < 76) this.#release(holder);
    else if (dice < 80) for (const mover of this.#movers(holder)) this.#move(mover);
    else if (dice < 82) this.#dismiss(holder);
    else this.#deliver();
  }

  /**
   * Appends a command to a cluster's log, and immediately applies it on all nodes of that cluster.
   */
  #append(at: Cluster, command: Command): boolean {
    const isValid = this.#rules.state.validateCommand(at.state, command).length === 0;
    at.state = this.#rules.state.apply(at.state, command);
    if (!isValid) return false;
    if (command.kind === 'right.release') this.#clearRelease(at, command);
    for (const holder of this.#holders) this.#recordLitIntervals(holder);
    return true;
  }

  /**
   * Deletes a node's local record of an early lease release once the release has been committed to
   * the log.
   */
  #clearRelease(at: Cluster, { node, incarnation, term, group: of, fromMs }: Release): void {
    const holder = this.#holders.find(
      (one) => one.node === node && one.incarnation === incarnation,
    );
    if (holder?.group === at) holder.cuts.delete(keyOf(at, { term, group: of, fromMs }));
  }

  /** Submits a command to a cluster. The command may be delayed, duplicated or lost. */
  #submit(to: Cluster, command: Command, isPrompt = this.#rng.chance(0.3)): void {
    if (isPrompt) this.#append(to, command);
    const ratio = isPrompt ? (this.#isWorstCase ? 0.8 : 0.3) : 0.9;
    if (this.#rng.chance(ratio)) this.#inFlight.push({ to, command });
  }

  #deliver(): void {
    const [envelope] = this.#rng.shuffle(this.#inFlight);
    if (!envelope) return;
    if (this.#rng.chance(this.#isWorstCase ? 0.4 : 0.8))
      this.#inFlight.splice(this.#inFlight.indexOf(envelope), 1);
    this.#append(envelope.to, envelope.command);
  }

  /**
   * Returns the rate of a leader's clock. With one cluster, the worst case is that the first
   * leader's clock is slow and those of later leaders are fast. With two clusters, the worst case
   * is that leaders' clocks are slow and other nodes' clocks are fast.
   */
  #rate(term: number): number {
    const worst = term === 1 || !this.#isSingleCluster ? -1 : 1;
    return 1 + (this.#isWorstCase ? worst : this.#rng.pick([-1, 1, 0.3])) * this.#drift;
  }

  /**
   * Elects a new leader, whose clock defines cluster time from then on. The caller selects which
   * earlier leader's clock, if any, the new leader can estimate.
   */
  #electLeader(at: Cluster, knows: 'newest' | 'any' | 'none'): void {
    const rng = this.#rng;
    const known = at.state.timescales ?? [];
    const to =
      knows === 'newest'
        ? known.at(-1)
        : knows === 'any'
          ? known[rng.below(known.length)]
          : undefined;
    at.term += 1;
    at.sinceMs = this.#nowMs;
    at.seen = {};
    for (const holder of this.#holders) this.#recordPresence(holder);
    const { clockBoundMsMax: clockBoundMs, rightHorizonMs: horizonMs } = this.#timing;
    const boundMs = rng.next() ** 2 * 4 * clockBoundMs;
    const offMs = boundMs * (this.#isWorstCase ? 1 : rng.pick([-1, 1, rng.between(-1, 1)]));
    const base = to && at.clocks.get(to.term);
    const startMs = base ? base.at(this.#nowMs) + offMs : rng.between(-1e5, 1e5);
    const rates = [this.#rate(at.term), this.#rate(at.term)] as const;
    const turnMs = this.#nowMs + rng.next() * 2 * horizonMs;
    at.clocks.set(at.term, new Clock(this.#nowMs, startMs, rates, turnMs));
    const { clockDriftPpmMax: driftPpm } = this.#timing;
    const scale = { term: at.term, startMs, clockBoundMs, horizonMs, driftPpm };
    const relation = to && { to: { term: to.term, boundMs } };
    this.#append(at, { kind: 'timescale.open', ...scale, ...relation });
  }

  #isSettled(holder: Holder): boolean {
    return holder.settlesMs <= this.#nowMs;
  }

  #settle(holder: Holder): void {
    if (!this.#isSettled(holder)) return;
    if (holder.record !== holder.group.name) {
      holder.record = holder.group.name;
      this.#submit(holder.group, this.#enter(holder), true);
    }
    this.#recordPresence(holder);
  }

  /**
   * Records the time at which the leader last received confirmation that the node is active in its
   * cluster.
   */
  #recordPresence({ group: at, node, ...holder }: Holder): void {
    if (holder.settlesMs <= this.#nowMs && holder.record === at.name) at.seen[node] = this.#nowMs;
  }

  /**
   * Proposes random right-of-way leases with the earliest start and longest duration that the rules
   * might accept.
   */
  #grant(at: Cluster): void {
    const rng = this.#rng;
    const clock = at.clocks.get(at.term) as Clock;
    const nowMs = clock.at(this.#nowMs);
    const present = Object.entries(at.seen).map(([node, seenMs]) => {
      const staleMs = rng.chance(0.5) ? 0 : rng.next() * (seenMs - at.sinceMs);
      return { node, sinceMs: clock.at(seenMs - staleMs) };
    });
    const since = present.map(({ sinceMs }) => sinceMs + this.#timing.rightHorizonMs);
    const last = { stage: 'A', fromMs: 0, greenUntilMs: 0, plannedMs: 0 };
    const head = {
      kind: 'right.grant',
      intersection: 'x',
      term: at.term,
      nowMs,
      present,
      last,
    } as const;
    for (let attempt = 0; attempt < 6; attempt += 1) {
      const count = rng.chance(0.3) ? 2 : 1;
      const first = this.#randomGrant(at, nowMs, since);
      const grants = count === 1 ? [first] : [first, this.#adjacentGrant(first, since)];
      if (!this.#append(at, { ...head, grants })) continue;
      this.granted += 1;
      return;
    }
  }

  /**
   * Generates a second right-of-way lease that follows the given one. The gap between the two is
   * equal to or smaller than the required minimum.
   */
  #adjacentGrant({ untilMs: endMs }: Grant, ends: readonly number[]): Grant {
    const rng = this.#rng;
    const fromMs = endMs + rng.pick([0, 1, 2]) * this.#timing.clockBoundMsMax;
    const untilMs = rng.pick([fromMs + 100, ...ends]);
    return {
      group: rng.pick(['a', 'b', 'c', 'd']),
      permissive: rng.chance(0.2),
      fromMs,
      untilMs,
    };
  }

  #randomGrant(at: Cluster, nowMs: number, ends: readonly number[]): Grant {
    const rng = this.#rng;
    const intervals = at.state.rights?.[0]?.intervals ?? [];
    const own = intervals.filter(({ term }) => term === at.term);
    const far = [nowMs + rng.next() * 2 * this.#timing.rightHorizonMs, ...ends];
    if (own.length > 0 && rng.chance(0.4)) {
      const { group: of, permissive, fromMs } = rng.pick(own);
      return { group: of, permissive, fromMs, untilMs: rng.pick(far) };
    }
    const clear = intervals.map((interval) =>
      this.#rules.rights.computeClearTimeMs(at.state, interval),
    );
    const fromMs = Math.max(nowMs, rng.pick([nowMs, ...clear, ...clear]));
    const gapMs = 2 * this.#timing.clockBoundMsMax;
    const until = [...own.map((other) => other.fromMs - gapMs).filter((ms) => ms > fromMs), ...far];
    const id = rng.pick(['a', 'b', 'c', 'd']);
    const permissive = rng.chance(id === 'c' ? 0.5 : 0.1);
    return { group: id, permissive, fromMs, untilMs: rng.pick(until) };
  }

  /**
   * Crashes and restarts a node. Its lamp driver keeps executing the last lamp sequence that it
   * received.
   */
  #restart(holder: Holder): void {
    holder.incarnation += 1;
    holder.cuts = new Map();
    if (this.#isSettled(holder)) this.#submit(holder.group, this.#enter(holder));
  }

  /**
   * Selects the nodes that move to the other cluster: the given node and, at random, one more node
   * of its cluster, because nodes often change clusters together.
   */
  #movers(holder: Holder): Holder[] {
    if (this.#isSingleCluster) return [];
    const others = this.#holders.filter(
      (other) => other !== holder && other.group === holder.group,
    );
    return [holder, ...this.#rng.shuffle(others).slice(0, this.#rng.below(2))];
  }

  /** Moves a node to the other cluster and increments its incarnation number. */
  #move(holder: Holder): void {
    holder.incarnation += 1;
    holder.cuts = new Map();
    holder.group = this.#clusters.find((other) => other !== holder.group) as Cluster;
    // Worst case: the node's clock runs at the maximum allowed rate, which shortens the mandatory
    // wait after joining a cluster.
    const waitMs = this.#rules.rights.computeSettlingTimeMs(this.#timing) / (1 + this.#drift);
    holder.settlesMs = holder.record === holder.group.name ? this.#nowMs : this.#nowMs + waitMs;
    if (this.#isSettled(holder)) this.#submit(holder.group, this.#enter(holder));
  }

  /** Simulates a node that leaves gracefully and rejoins. */
  #dismiss(holder: Holder): void {
    const { group: at, node } = holder;
    this.#append(at, { kind: 'district.dismiss', node });
    holder.incarnation += 1;
    holder.cuts = new Map();
    this.#append(at, admit(node));
    if (this.#isSettled(holder)) this.#submit(at, this.#enter(holder));
  }

  #isFollowing({ group: at, node, incarnation, ...holder }: Holder): boolean {
    const isEntered = at.state.entered?.some(
      (entered) => entered.node === node && entered.incarnation === incarnation,
    );
    return isEntered === true && holder.settlesMs <= this.#nowMs && holder.record === at.name;
  }

  #rightsOf({ group: at, node }: Holder): readonly Interval[] {
    const intervals = at.state.rights?.[0]?.intervals ?? [];
    return intervals.filter((interval) => INTERSECTION.nodes?.[interval.group] === node);
  }

  /**
   * Records the longest intervals in which a node could show green for its signal groups, assuming
   * the maximum clock error.
   */
  #recordLitIntervals(holder: Holder): void {
    if (!this.#isFollowing(holder)) return;
    const { group: at, node, incarnation, cuts } = holder;
    const boundMs = this.#timing.clockBoundMsMax;
    for (const interval of this.#rightsOf(holder)) {
      const key = keyOf(at, interval);
      const clock = at.clocks.get(interval.term) as Clock;
      const endMs = Math.min(interval.untilMs, cuts.get(key) ?? Infinity);
      // Skip intervals of zero duration, because no green is shown in them.
      if (endMs <= interval.fromMs) continue;
      const untilMs = clock.when(endMs + boundMs);
      const who = `${node}.${incarnation} by ${key}`;
      const lit = this.#lit.get(who);
      const fromMs = Math.max(this.#nowMs, clock.when(interval.fromMs - boundMs));
      const { group: id, permissive } = interval;
      if (lit) lit.untilMs = Math.max(lit.untilMs, cuts.has(key) ? 0 : untilMs);
      else if (untilMs > fromMs)
        this.#lit.set(who, { group: id, permissive, fromMs, untilMs, who });
    }
  }

  /**
   * Releases a right-of-way lease early. The node first ends its green, and then submits the
   * release command.
   */
  #release(holder: Holder): void {
    if (!this.#isFollowing(holder)) return;
    const [interval] = this.#rng.shuffle(this.#rightsOf(holder));
    if (!interval) return;
    const { group: at, node, incarnation, cuts } = holder;
    const key = keyOf(at, interval);
    if (cuts.has(key)) return;
    const clock = at.clocks.get(interval.term) as Clock;
    const boundMs = this.#timing.clockBoundMsMax;
    // The earliest time that the leader's clock could show now, given the clock error bound. The
    // node's green is treated as ending at this time.
    const shownMs = clock.at(this.#nowMs) - boundMs;
    const { fromMs, group: id, term } = interval;
    const lateMs = this.#rng.chance(0.5) ? 0 : this.#rng.next() * 500;
    // A lamp driver accepts commands only from a node's latest incarnation, but the greens recorded
    // for earlier incarnations must also be taken into account.
    const litKeys = Array.from({ length: incarnation }, (_, k) => `${node}.${k + 1} by ${key}`);
    const shows = litKeys.flatMap((who) => this.#lit.get(who) ?? []);
    const hasBegun = shows.some((lit) => lit.fromMs <= this.#nowMs);
    const untilMs = Math.max(hasBegun ? fromMs + 1 : fromMs, shownMs + lateMs);
    cuts.set(key, untilMs);
    const darkMs = Math.max(this.#nowMs, clock.when(untilMs + boundMs));
    const end = (lit: Lit) => (untilMs <= fromMs ? lit.fromMs : Math.min(lit.untilMs, darkMs));
    for (const lit of shows) lit.untilMs = end(lit);
    const right = { intersection: 'x', group: id, term, fromMs, untilMs };
    this.#submit(at, { kind: 'right.release', node, incarnation, ...right });
    if (this.#isWorstCase && this.#rng.chance(0.5)) this.#restart(holder);
  }

  #findConflict(): string | undefined {
    const lit = [...this.#lit.values()].sort((a, b) => a.fromMs - b.fromMs);
    for (const [k, a] of lit.entries()) {
      for (const b of lit.slice(k + 1)) {
        if (b.fromMs >= a.untilMs - 1e-6) break;
        if (b.untilMs > b.fromMs + 1e-6 && !areCompatible(a, b))
          return `${a.who} and ${b.who} for ${Math.min(a.untilMs, b.untilMs) - b.fromMs} ms`;
      }
    }
    return undefined;
  }
}
