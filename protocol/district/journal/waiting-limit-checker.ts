/**
 * Checks the waiting limit of intersections that state `maxWaitS`. It is separate from the lamp
 * safety checker for two reasons: lamp states do not reveal the preemptions and overrides that
 * suspend the limit, and a lamp driver must not latch because of a long red.
 *
 * Only what a journal proves is reported. Calls are not visible, so the check covers the vehicle
 * groups that must be served without one. A group with `skipWithoutCall` is among them while its
 * detectors may be dead (`detector-history.ts`). Shared intersections are not checked, because their
 * greens also depend on a quorum.
 */

import { isFlashingOrDark } from '../../cabinet/lamp-history.ts';
import type { LampObservation, SafetyViolation } from '../../cabinet/lamp-safety-checker.ts';
import type { Intersection } from '../district.ts';
import type { Emitted } from '../events/event.ts';
import type { ActivityRecord } from './activity-lines.ts';
import { DetectorHistory } from './detector-history.ts';

/** Covers late greens, and the delay between a lamp change and its journal line. */
const WAIT_TOLERANCE_MS = 1000;

export interface WaitingLimitChecker {
  /** Checks the next lamp observation, and returns the violations that it reveals. */
  seeLamps(observation: LampObservation): SafetyViolation[];
  /** Checks the next event of a node at time `t`, and returns the violations that it reveals. */
  seeEvent(node: string, event: Emitted, t: number): SafetyViolation[];
  /** Takes the detectors from the next `activity` line. */
  seeActivity(line: ActivityRecord & { readonly t: number }): SafetyViolation[];
}

export interface WaitingLimitOptions {
  /**
   * False if the events come from a journal, which has no sensor frames. Silent detectors are then
   * known only from its `activity` lines, if it has any.
   */
  readonly seesFrames: boolean;
}

export const createWaitingLimitChecker = (
  intersections: readonly Intersection[],
  options: WaitingLimitOptions = { seesFrames: true },
): WaitingLimitChecker => {
  const limited = intersections.flatMap((intersection) => {
    const { node, maxWaitS } = intersection;
    return node === undefined || maxWaitS === undefined
      ? []
      : [
          {
            id: intersection.id,
            node,
            waits: new IntersectionWaits(intersection, maxWaitS, options),
          },
        ];
  });
  const byId = new Map(limited.map(({ id, waits }) => [id, waits]));
  const byNode = new Map(limited.map(({ node, waits }) => [node, waits]));
  return {
    seeLamps: (observation) => byId.get(observation.intersection)?.seeLamps(observation) ?? [],
    seeEvent: (node, event, t) => byNode.get(node)?.seeEvent(event, t) ?? [],
    seeActivity: (line) => byId.get(line.intersection)?.seeActivity(line, line.t) ?? [],
  };
};

class IntersectionWaits {
  readonly #id: string;
  readonly #limitS: number;
  readonly #groups: readonly string[];
  /** The signal groups that need no green while their detectors work. */
  readonly #skipped: readonly string[];
  readonly #detectors: DetectorHistory;
  /** The time since which each red signal group has waited. */
  readonly #redSince = new Map<string, number>();
  /** The time since which the limit applies. Undefined while it is suspended. */
  #appliesSince: number | undefined;
  #hasOverride = false;

  constructor({ id, groups, stages }: Intersection, limitS: number, options: WaitingLimitOptions) {
    this.#detectors = new DetectorHistory(options);
    this.#id = id;
    this.#limitS = limitS;
    const served = new Set(
      stages.flatMap(({ green, permissive = [] }) => green.concat(permissive)),
    );
    this.#groups = groups
      .filter(({ kind, skipWhenEmpty, onCall }) => kind === 'vehicle' && !skipWhenEmpty && !onCall)
      .flatMap((group) => (served.has(group.id) ? [group.id] : []));
    this.#skipped = groups.flatMap((one) => (one.skipWithoutCall && !one.recall ? [one.id] : []));
  }

  seeLamps({ t, lamps }: LampObservation): SafetyViolation[] {
    const violations = this.#findOverdue(t);
    if (Object.values(lamps).some(isFlashingOrDark)) this.#appliesSince = undefined;
    for (const group of this.#groups) {
      if (lamps[group] !== 'red') this.#redSince.delete(group);
      else if (!this.#redSince.has(group)) this.#redSince.set(group, t);
    }
    return violations;
  }

  seeActivity(activity: ActivityRecord, t: number): SafetyViolation[] {
    this.#detectors.seeActivity(activity, t);
    return this.#findOverdue(t);
  }

  /** After a suspension, waits count from the next stage that normal control starts. */
  seeEvent(event: Emitted, t: number): SafetyViolation[] {
    if (this.#skipped.length > 0) this.#detectors.seeEvent(event, t);
    if (event.type === 'orders.changed') this.#hasOverride = event.orders.length > 0;
    if (this.#hasOverride || this.#suspends(event)) this.#appliesSince = undefined;
    else if (event.type === 'phases.changed') this.#appliesSince ??= t;
    return this.#findOverdue(t);
  }

  #suspends(event: Emitted): boolean {
    switch (event.type) {
      case 'phases.changed':
        return event.mode === 'preempted';
      case 'lamps.input':
        return event.input === 'preempt';
      case 'replica.committed':
        return event.command.kind === 'preempt.call' && event.command.intersection === this.#id;
      // A node that restarts, stalls or loses its lamp driver does not know the earlier waits.
      case 'wire.opened':
      case 'clock.jumped':
      case 'lamps.lost':
        return true;
      default:
        return false;
    }
  }

  /** Returns the waits that exceed the limit, and restarts them so that each is reported once. */
  #findOverdue(t: number): SafetyViolation[] {
    const violations: SafetyViolation[] = [];
    for (const [group, since] of this.#redSince) {
      const dueSince = this.#skipped.includes(group)
        ? this.#detectors.findUnmonitoredSince(group)
        : since;
      const waitMs = t - Math.max(since, dueSince, this.#appliesSince ?? t);
      if (waitMs <= this.#limitS * 1000 + WAIT_TOLERANCE_MS) continue;
      this.#redSince.set(group, t);
      const message = `${group}: red for ${Math.round(waitMs / 1000)} s, more than the waiting limit of ${this.#limitS} s`;
      violations.push({ t, intersection: this.#id, message });
    }
    return violations;
  }
}
