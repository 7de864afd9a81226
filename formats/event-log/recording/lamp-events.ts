/**
 * Converts the lamp states of an intersection into log events. The conversion has no side effects,
 * so the lamp driver, the journal reader and the simulation all use it.
 *
 * The end of red clearance is not visible in the lamp states. It is computed from the district
 * file, and `collectDue` returns it once it is due.
 */
import { isFlashing, isGreen, type Lamp, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Group } from '../../../protocol/district/district.ts';
import type { IntersectionNumbers } from '../../../protocol/district/numbers.ts';
import {
  DONT_WALK,
  FLASH_CHANGE,
  GREEN,
  GREEN_END,
  PEDESTRIAN_CLEARANCE,
  PHASE_OFF,
  PHASE_ON,
  RED,
  RED_CLEARANCE_END,
  WALK,
  YELLOW,
  YELLOW_END,
} from '../event-codes.ts';
import { createGapMarker } from '../log-gaps.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import { createPhaseLamps, type Phasing } from './phase-lamps.ts';

/** Values of NTCIP 1202 `unitFlashStatus`. */
const FLASH_STATUS_OTHER = 1;
const FLASH_STATUS_NOT_FLASH = 2;

export interface LampEvents {
  /** Returns the log events for a change of the lamp states at time `at`. */
  readonly update: (at: number, lamps: Lamps) => CabinetEvent[];
  /** Returns the red clearance end events that are due at `now`. */
  readonly collectDue: (now: number) => CabinetEvent[];
}

export const createLampEvents = (
  intersection: Phasing,
  numbers: Pick<IntersectionNumbers, 'groups'>,
): LampEvents => {
  const marker = createGapMarker('signals');
  const toPhaseLamps = createPhaseLamps(intersection);
  let previous: Lamps = {};
  let wasFlashing: boolean | undefined;
  /** The end time of each red clearance interval in progress, keyed by phase. */
  const clearances = new Map<number, number>();

  const collectDue = (now: number): CabinetEvent[] =>
    [...clearances]
      .filter(([, at]) => at <= now)
      .sort(([, one], [, other]) => one - other)
      .flatMap(([phase, at]) => {
        clearances.delete(phase);
        return [RED_CLEARANCE_END, PHASE_OFF].map((code) => ({ at, code, parameter: phase }));
      });

  const groupEvents = (group: Group, to: Lamp, shown: Lamps, at: number): CabinetEvent[] => {
    const phase = numbers.groups.get(group.id);
    const from = previous[group.id];
    // Do not log the first observed lamp state as a change, because recording may start in the
    // middle of a green.
    if (phase === undefined || from === undefined || from === to) return [];
    const isWalk = group.kind === 'pedestrian';
    // An arrow that turns permissive at once has a yellow of 0 s, so that measures count its green.
    const hasNoYellow = isGreen(from) && !isGreen(to) && isGreen(shown[group.id]);
    const steps = hasNoYellow
      ? [...phaseCodes(from, 'amber'), ...phaseCodes('amber', to)]
      : phaseCodes(from, to);
    const codes = isWalk ? walkCodes(from, to) : steps;
    if (codes.includes(RED)) clearances.set(phase, at + group.redClearanceS * 1000);
    // If a phase turns green again immediately, log the end of its red clearance at the start of
    // the new green.
    const isEarly = codes.includes(GREEN) && clearances.delete(phase);
    const all = isEarly ? [RED_CLEARANCE_END, PHASE_OFF, ...codes] : codes;
    return all.map((code) => ({ at, code, parameter: phase }));
  };

  return {
    collectDue,
    update: (at, shown) => {
      const lamps = toPhaseLamps(shown);
      const due = collectDue(at);
      // A journal has no lamp states while its NTCIP controller is lost.
      if (Object.keys(lamps).length === 0) {
        previous = lamps;
        return [...due, ...marker.start(at)];
      }
      const changes = intersection.groups.flatMap((group) =>
        groupEvents(group, lamps[group.id] ?? 'dark', shown, at),
      );
      // Dark counts as flash, so that measures do not take it for a long red.
      const isDark = intersection.groups.every(({ id }) => lamps[id] === 'dark');
      const isFlash = isDark || Object.values(lamps).some(isFlashing);
      const parameter = isFlash ? FLASH_STATUS_OTHER : FLASH_STATUS_NOT_FLASH;
      const flash = isFlash === wasFlashing ? [] : [{ at, code: FLASH_CHANGE, parameter }];
      [previous, wasFlashing] = [lamps, isFlash];
      return [...due, ...marker.end(at), ...flash, ...changes];
    },
  };
};

const phaseCodes = (from: Lamp, to: Lamp): number[] => {
  const [wasGreen, isNowGreen] = [isGreen(from), isGreen(to)];
  if (wasGreen && isNowGreen) return [];
  const isClear = to === 'red' || to === 'redAmber';
  return [
    ...(wasGreen ? [GREEN_END] : []),
    ...(from === 'amber' ? [YELLOW_END] : []),
    ...(to === 'amber' ? [YELLOW] : []),
    ...((wasGreen || from === 'amber') && isClear ? [RED] : []),
    ...(isNowGreen ? [PHASE_ON, GREEN] : []),
  ];
};

const walkCodes = (from: Lamp, to: Lamp): number[] => {
  if (isGreen(to)) return isGreen(from) ? [] : [WALK];
  if (to === 'amber') return [PEDESTRIAN_CLEARANCE];
  return to === 'red' && (isGreen(from) || from === 'amber') ? [DONT_WALK] : [];
};
