/**
 * The safety checker's rules for an intersection that states a `flashSequence`: only the stated
 * displays appear, an order follows the entry all-red, and traffic that did not have to stop gets
 * the exit amber and the exit all-red. A fault needs no entry all-red, because a latch acts at once
 * and the lamp states do not tell it from other faults.
 */
import type { Group, Intersection } from '../district/district.ts';
import type { Lamp, Lamps } from './lamp.ts';
import {
  type GroupHistory,
  isFlashingOrDark,
  isGreenLamp,
  TIMESTAMP_TOLERANCE_MS,
} from './lamp-history.ts';

const LAMPS = { red: 'flashingRed', amber: 'flashingAmber', dark: 'dark' } as const;

interface Change {
  readonly lamps: Lamps;
  readonly byOrder?: boolean;
}

/** Call the methods with the histories as they were before the observation. */
export class FlashChecks {
  readonly #sequence: NonNullable<Intersection['flashSequence']>;
  readonly #histories: readonly GroupHistory[];
  readonly #hasOneDriver: boolean;

  constructor(
    { nodes = {} }: Intersection,
    sequence: NonNullable<Intersection['flashSequence']>,
    histories: readonly GroupHistory[],
  ) {
    this.#sequence = sequence;
    this.#histories = histories;
    this.#hasOneDriver = new Set(Object.values(nodes)).size <= 1;
  }

  /** True if the group changes to the exit amber. An observer may start during that amber. */
  startsExitAmber({ group, lamp: before }: GroupHistory, lamps: Lamps): boolean {
    if (lamps[group.id] !== 'amber' || group.kind === 'pedestrian') return false;
    if (before === undefined) return !Object.values(lamps).some(isGreenLamp);
    return before === 'flashingAmber' || before === 'dark';
  }

  /** Returns the violations of an observation. */
  check(change: Change, atMs: number): string[] {
    const changed = this.#histories.filter(({ group, lamp }) => lamp !== change.lamps[group.id]);
    const messages = changed.flatMap((history) => {
      const violation = this.#checkTransition(history, change, atMs);
      return violation ? `${history.group.id}: ${violation}` : [];
    });
    if (changed.length === 0 || this.#isStatedDisplay(change.lamps)) return messages;
    const shown = Object.entries(change.lamps).map((entry) => entry.join(' '));
    return [...messages, `the district file states no such display: ${shown.join(', ')}`];
  }

  #checkTransition(history: GroupHistory, change: Change, atMs: number): string | undefined {
    const { group, lamp: before, sinceMs } = history;
    const lamp = change.lamps[group.id];
    const { entryRedS, exitAmberS, exitRedS } = this.#sequence;
    const checkDuration = (interval: string, requiredS: number, fromMs = -Infinity) =>
      atMs - fromMs < requiredS * 1000 - TIMESTAMP_TOLERANCE_MS
        ? `${interval} lasted ${Math.round(atMs - fromMs)} ms, less than the minimum of ${requiredS} s`
        : undefined;
    if (history.isExitAmber) return checkDuration('the amber after flash', exitAmberS, sinceMs);
    if (this.#needsAmber(history) && !keepsTrafficMoving(lamp))
      return `changed from ${before} to ${lamp} without steady amber`;
    if (isFlashingOrDark(lamp)) {
      if (!change.byOrder || before === undefined || isFlashingOrDark(before)) return undefined;
      return checkDuration('the red before flash', entryRedS, before === 'red' ? sinceMs : atMs);
    }
    if (lamp !== 'redAmber' && !isGreenLamp(lamp)) return undefined;
    // One cabinet of a shared intersection may return from a fault while the others run.
    const ends = (this.#hasOneDriver ? this.#histories : [history]).map((one) =>
      one.isExitAmber || isFlashingOrDark(one.lamp) ? atMs : (one.flashEndedMs ?? -Infinity),
    );
    return checkDuration('the all-red after flash', exitRedS, Math.max(...ends));
  }

  #needsAmber({ group, lamp }: GroupHistory): boolean {
    if (group.kind === 'pedestrian') return false;
    return lamp === 'flashingAmber' || (lamp === 'dark' && (group.flash ?? 'red') !== 'red');
  }

  /** Flashing red is also the display of a hardware watchdog, and dark that of a dark order. */
  #isStatedDisplay(lamps: Lamps): boolean {
    const groups = this.#histories.map(({ group }) => group);
    if (!this.#hasOneDriver) {
      return groups.every(
        (group) => lamps[group.id] !== 'flashingAmber' || group.flash === 'amber',
      );
    }
    if (!Object.values(lamps).some(isFlashingOrDark)) return true;
    const displays: ((group: Group) => Group['flash'])[] = [
      ({ flash }) => flash,
      ({ faultDisplay, flash }) => faultDisplay ?? flash,
      ({ latchDisplay }) => latchDisplay,
      () => 'red',
      () => 'dark',
    ];
    return displays.some((displayOf) =>
      groups.every((group) => lamps[group.id] === LAMPS[displayOf(group) ?? 'red']),
    );
  }
}

const keepsTrafficMoving = (lamp: Lamp | undefined): boolean =>
  lamp === 'amber' || lamp === 'flashingAmber' || lamp === 'dark';
