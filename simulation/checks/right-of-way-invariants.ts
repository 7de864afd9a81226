/**
 * Checks the lamps of shared intersections across all of their cabinets, which cannot observe each
 * other. The checks allow no tolerance for late timestamps, because virtual time is exact. The
 * checker can read every leader's clock exactly, and knows every right-of-way lease (a time window
 * in which a signal group may show green or amber) that any node considers committed. It therefore
 * detects a green or amber outside its lease long before two conflicting signal groups are green or
 * amber together.
 */
import { LATE_MS, tailMs } from '../../machines/signals/shared-intersection/grant.ts';
import { isGreen, type Lamp, type Lamps } from '../../protocol/cabinet/lamp.ts';
import { lan } from '../../protocol/cluster/timing.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import { targetsOf } from '../../protocol/district/log/operator-orders.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { ObservedNode } from './cluster-record.ts';

type GrantRights = Extract<Command, { kind: 'right.grant' }>;
type GrantRecord = Pick<GrantRights, 'intersection' | 'term'> & {
  readonly grants: readonly Pick<GrantRights['grants'][number], 'group' | 'fromMs' | 'untilMs'>[];
};

/** Tolerance for clock drift during a clearance interval, plus timer latency. */
const TOLERANCE_MS = 10;
/** How long the checker retains the record of a right-of-way lease after the lease expires. */
const RETENTION_MS = 120_000;
/**
 * How long greens may end early after a preemption call, an order or a loss of cluster time. The
 * checker does not model when such a cause takes effect, as a call may wait for another one.
 */
const EXEMPTION_MS = 120_000;
/**
 * Maximum delay between the commit of a right-of-way lease and the resulting lamp change. Includes
 * the time for one retry if the lamp driver rejects the command.
 */
const REACTION_MS = 1_500;

export const rightOfWayInvariants = {
  'never two greens':
    'conflicting signal groups of an intersection are never lit together or within the clearance ' +
    'time or the intergreen, even across cabinets; a flashing-amber override conflicts with all lit lamps except flashing amber',
  'greens have a right':
    'a signal group of a shared intersection is green or amber only during a committed right-of-way lease, within the clock error bound',
  'greens are kept':
    'once a node knows its scheduled green interval, the green lasts for that whole interval, even if other nodes fail; ' +
    `not checked within ${EXEMPTION_MS / 1000} s of a preemption call, an order or the node's loss of cluster time, or while its description allows no green`,
} as const;
export type RightOfWayInvariant = keyof typeof rightOfWayInvariants;

/** The exact cluster time of one term, defined by the clock of that term's leader. */
interface Timescale {
  readonly now: () => number;
  readonly keeper: string;
  /**
   * True if the leader's host was suspended. The leader's clock defines cluster time, so cluster
   * time is undefined for the rest of that term.
   */
  isLost: boolean;
}

interface Right {
  readonly scale: Timescale;
  readonly group: string;
  readonly fromMs: number;
  untilMs: number;
  /**
   * The end of a time window in which a node may show green, according to that node, and the
   * virtual time at which the node learned of the window (`knownMs`).
   */
  knownUntilMs: number;
  knownMs: number;
}

interface GroupLamp {
  /** True from flashing amber or dark until the next green. */
  isUnderSigns?: boolean;
  readonly group: Group;
  lamp: Lamp;
  /**
   * The time at which the signal group was last green or amber, or negative infinity if it never
   * was.
   */
  unlitSinceMs: number;
  /** The end of the signal group's last green, or negative infinity if it has had none. */
  greenEndMs: number;
}

interface SharedIntersection {
  readonly intersection: Intersection;
  readonly lamps: ReadonlyMap<string, GroupLamp>;
  readonly conflicts: readonly (readonly [GroupLamp, GroupLamp])[];
  readonly rights: Map<string, Right>;
}

/**
 * Numbers of right-of-way leases granted, leases released early, and greens shown at shared
 * intersections.
 */
export interface RightOfWayCounts {
  grants: number;
  releases: number;
  greens: number;
}

type ViolationHandler = (invariant: RightOfWayInvariant, node: string, message: string) => void;

const isLit = (lamp: Lamp): boolean => lamp !== 'red' && lamp !== 'flashingRed' && lamp !== 'dark';

export class RightOfWayChecker {
  readonly counts: RightOfWayCounts = { grants: 0, releases: 0, greens: 0 };
  readonly #intersections: ReadonlyMap<string, SharedIntersection>;
  readonly #timescales = new Map<string, Timescale>();
  readonly #lastCounted = new Map<string, number>();
  readonly #now: () => number;
  readonly #onViolation: ViolationHandler;
  /**
   * The time at which each node started to drive its lamps from the right-of-way leases in the log.
   */
  readonly #followingSinceMs = new Map<string, number>();
  /** For each node, the leader clocks with which its current incarnation has synchronised. */
  readonly #syncedTimescales = new Map<string, Set<Timescale>>();
  /** The time of the last preemption call or operator override at each intersection. */
  readonly #lastInterruptionMs = new Map<string, number>();
  /**
   * The time at which each node last lost synchronisation with cluster time. An unsynchronised node
   * ends its greens early.
   */
  readonly #timeLostAtMs = new Map<string, number>();
  /** The nodes whose description allows no green, so that they do not use their leases. */
  readonly #blockedNodes = new Set<string>();
  readonly #boundMs = lan().clockBoundMsMax;

  constructor(
    intersections: readonly Intersection[],
    now: () => number,
    violate: ViolationHandler,
  ) {
    this.#now = now;
    this.#onViolation = violate;
    const shared = intersections.filter(isShared);
    this.#intersections = new Map(
      shared.map((intersection) => [intersection.id, createIntersectionState(intersection)]),
    );
  }

  /**
   * Resets the checker's state for a node that has restarted. The node does not change its lamps
   * until the log records its new incarnation.
   */
  started(id: string): void {
    this.#followingSinceMs.delete(id);
    this.#syncedTimescales.delete(id);
  }

  /**
   * Records that a node's host was suspended. The lamp hardware has turned off the greens, and the
   * node is no longer synchronised with cluster time.
   */
  slept(id: string): void {
    this.#timeLostAtMs.set(id, this.#now());
    for (const scale of this.#timescales.values()) if (scale.keeper === id) scale.isLost = true;
  }

  /** Checks the next event of a node. `cluster` is the id of the node's cluster. */
  heard(node: ObservedNode, cluster: string, event: Emitted): void {
    if (this.#intersections.size === 0) return;
    if (event.type === 'timekeeper.kept') {
      const { offsetMs } = event;
      this.#timescales.set(`${cluster} ${event.term}`, {
        now: () => node.now() + offsetMs,
        keeper: node.id,
        isLost: false,
      });
    } else if (event.type === 'timekeeper.synced') {
      const scale = this.#timescales.get(`${cluster} ${event.term}`);
      const known = this.#syncedTimescales.get(node.id) ?? new Set();
      if (scale) this.#syncedTimescales.set(node.id, known.add(scale));
    } else if (event.type === 'holder.changed') {
      if (event.mode === 'following') this.#followingSinceMs.set(node.id, this.#now());
      else this.#followingSinceMs.delete(node.id);
    } else if (event.type === 'description.checked') {
      if (event.allowsGreen) this.#blockedNodes.delete(node.id);
      else this.#blockedNodes.add(node.id);
    } else if (event.type === 'timekeeper.voided') this.#timeLostAtMs.set(node.id, this.#now());
    else if (event.type === 'replica.committed') this.#observeCommitted(node, cluster, event);
  }

  /** Checks the lamps of a whole intersection after a change in the cabinet of `node`. */
  lamps(id: string, lamps: Lamps, node: string): void {
    const state = this.#intersections.get(id);
    if (!state) return;
    for (const [name, groupLamp] of state.lamps) {
      const lamp = lamps[name] ?? 'dark';
      if (lamp === groupLamp.lamp) continue;
      const before = groupLamp.lamp;
      groupLamp.lamp = lamp;
      if (lamp === 'flashingAmber' || lamp === 'dark') groupLamp.isUnderSigns = true;
      else if (lamp === 'redAmber' || isGreen(lamp)) groupLamp.isUnderSigns = false;
      if (isLit(before) && !isLit(lamp)) groupLamp.unlitSinceMs = this.#now();
      if (isLit(lamp) && !isLit(before)) this.#checkLit(state, groupLamp, node);
      if (isGreen(lamp) && !isGreen(before)) this.#checkGreenStarted(state, groupLamp, node);
      if (isGreen(before) && !isGreen(lamp)) groupLamp.greenEndMs = this.#now();
      if (isGreen(before) && !isGreen(lamp)) this.#checkGreenEnded(state, groupLamp, node);
    }
  }

  #observeCommitted(
    node: ObservedNode,
    cluster: string,
    { index, command }: Extract<Emitted, { type: 'replica.committed' }>,
  ): void {
    const isNew = index > (this.#lastCounted.get(cluster) ?? 0);
    if (isNew) this.#lastCounted.set(cluster, index);
    if (command.kind === 'right.release' && isNew) this.counts.releases += 1;
    // Preemption calls and operator overrides may both end greens early.
    if (command.kind === 'preempt.call' || command.kind === 'order.give') {
      for (const id of targetsOf(command)) this.#lastInterruptionMs.set(id, this.#now());
    }
    if (command.kind === 'right.rest') {
      const groups = this.#intersections.get(command.intersection)?.intersection.groups ?? [];
      const grants = groups.map(({ id }) => ({ ...command, group: id }));
      this.#observeGrant(node, cluster, { ...command, grants });
    }
    if (command.kind === 'right.grant') {
      if (isNew) this.counts.grants += 1;
      this.#observeGrant(node, cluster, command);
    }
  }

  /**
   * Records a committed right-of-way lease, even if the nodes ignore it. Recording an ignored lease
   * can hide a violation, but never causes a false positive.
   */
  #observeGrant(node: ObservedNode, cluster: string, command: GrantRecord): void {
    const state = this.#intersections.get(command.intersection);
    const scale = this.#timescales.get(`${cluster} ${command.term}`);
    if (!state || !scale) return;
    const { nodes = {} } = state.intersection;
    for (const grant of command.grants) {
      const key = `${cluster} ${command.term} ${grant.group} ${grant.fromMs}`;
      const { fromMs, untilMs } = grant;
      const known = state.rights.get(key);
      const right = known ?? {
        scale,
        group: grant.group,
        fromMs,
        untilMs,
        knownUntilMs: Number.NEGATIVE_INFINITY,
        knownMs: 0,
      };
      right.untilMs = Math.max(right.untilMs, untilMs);
      if (nodes[grant.group] === node.id && right.knownUntilMs < untilMs) {
        right.knownUntilMs = untilMs;
        right.knownMs = this.#now();
      }
      state.rights.set(key, right);
    }
    for (const [key, right] of state.rights) {
      if (right.untilMs + RETENTION_MS < right.scale.now()) state.rights.delete(key);
    }
  }

  #checkLit({ rights, conflicts }: SharedIntersection, groupLamp: GroupLamp, node: string): void {
    const nowMs = this.#now();
    const { id } = groupLamp.group;
    for (const [one, other] of conflicts) {
      if (one !== groupLamp) continue;
      const clearedMs = nowMs - other.unlitSinceMs;
      const requiredMs = other.group.redClearanceS * 1000 + LATE_MS - TOLERANCE_MS;
      if (groupLamp.isUnderSigns && other.isUnderSigns) continue;
      if (isLit(other.lamp)) {
        this.#onViolation(
          'never two greens',
          node,
          `${id} and ${other.group.id} are lit at the same time`,
        );
      } else if (clearedMs < requiredMs) {
        const message = `${id} was lit ${clearedMs.toFixed(1)} ms after ${other.group.id}; the required clearance is ${requiredMs} ms`;
        this.#onViolation('never two greens', node, message);
      }
    }
    const hasRight = [...rights.values()].some(({ scale, group, fromMs, untilMs }) => {
      const clusterMs = scale.now();
      if (scale.isLost) return group === id;
      return (
        group === id && clusterMs >= fromMs - this.#boundMs && clusterMs <= untilMs + this.#boundMs
      );
    });
    if (!hasRight)
      this.#onViolation('greens have a right', node, `${id} is lit without a right of way`);
  }

  #checkGreenStarted(state: SharedIntersection, groupLamp: GroupLamp, node: string): void {
    this.counts.greens += 1;
    const { id } = groupLamp.group;
    for (const [one, other] of state.conflicts) {
      const requiredS = state.intersection.intergreensS?.[other.group.id]?.[id];
      const elapsedMs = this.#now() - other.greenEndMs;
      if (one !== groupLamp || requiredS === undefined || elapsedMs >= requiredS * 1000) continue;
      const message = `${id} turned green ${elapsedMs.toFixed(1)} ms after the green of ${other.group.id}; the intergreen is ${requiredS} s`;
      this.#onViolation('never two greens', node, message);
    }
  }

  /** Checks that a green that has just changed to amber ended at the right time. */
  #checkGreenEnded(
    { intersection, rights }: SharedIntersection,
    { group }: GroupLamp,
    node: string,
  ): void {
    const nowMs = this.#now();
    const groupRights = [...rights.values()].filter((right) => right.group === group.id);
    const tail = tailMs(group) + TOLERANCE_MS;
    const isInside = groupRights.some(
      ({ scale, untilMs }) =>
        scale.isLost || scale.now() + tail <= untilMs + this.#boundMs + 2 * TOLERANCE_MS,
    );
    if (!isInside) {
      this.#onViolation(
        'greens have a right',
        node,
        `${group.id} was green beyond its right of way`,
      );
    }
    const sinceMs = this.#followingSinceMs.get(node) ?? Number.POSITIVE_INFINITY;
    const exemptSinceMs = Math.max(
      this.#timeLostAtMs.get(node) ?? Number.NEGATIVE_INFINITY,
      this.#lastInterruptionMs.get(intersection.id) ?? Number.NEGATIVE_INFINITY,
    );
    if (nowMs - exemptSinceMs < EXEMPTION_MS || this.#blockedNodes.has(node)) return;
    for (const { scale, fromMs, knownUntilMs, knownMs } of groupRights) {
      const clusterMs = scale.now();
      const remainingMs = knownUntilMs - tail - this.#boundMs - clusterMs;
      if (scale.isLost || !this.#syncedTimescales.get(node)?.has(scale)) continue;
      if (
        remainingMs <= 0 ||
        clusterMs < fromMs ||
        nowMs - Math.max(knownMs, sinceMs) < REACTION_MS
      )
        continue;
      const message = `the green of ${group.id} ended ${remainingMs.toFixed(0)} ms before the scheduled end that its node had received`;
      this.#onViolation('greens are kept', node, message);
    }
  }
}

const createIntersectionState = (intersection: Intersection): SharedIntersection => {
  const lamps = new Map<string, GroupLamp>(
    intersection.groups.map((group) => [
      group.id,
      {
        group,
        lamp: 'flashingRed',
        unlitSinceMs: Number.NEGATIVE_INFINITY,
        greenEndMs: Number.NEGATIVE_INFINITY,
      },
    ]),
  );
  const conflicts = intersection.conflicts.flatMap(([first, second]) => {
    const [a, b] = [lamps.get(first), lamps.get(second)];
    // The lamp safety checker judges the pairs in which one group yields.
    if (intersection.yields.some((pair) => pair.includes(first) && pair.includes(second)))
      return [];
    return a && b ? [[a, b] as const, [b, a] as const] : [];
  });
  return { intersection, lamps, conflicts, rights: new Map() };
};
