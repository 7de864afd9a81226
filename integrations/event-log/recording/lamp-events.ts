/**
 * Turns what the lamps of an intersection show into events of its log. It is pure: the lamp driver of
 * a cabinet, a saved journal and a simulated city use it alike.
 *
 * A lamp does not show when its red clearance is over. That comes from the district file, and is told
 * by `passed` as soon as the time has come.
 */
import { isFlashing, isGreen, type Lamp, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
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
import type { CabinetEvent } from './cabinet-event.ts';

/** `unitFlashStatus` of NTCIP 1202. */
const FLASHES = 1;
const DOES_NOT_FLASH = 2;

export interface LampEvents {
  /** The lamps changed at this time. */
  readonly shown: (at: number, lamps: Lamps) => CabinetEvent[];
  /** What is over by now without a change of the lamps. */
  readonly passed: (now: number) => CabinetEvent[];
}

export const lampEvents = (
  { groups }: Pick<Intersection, 'groups'>,
  numbers: Pick<IntersectionNumbers, 'groups'>,
): LampEvents => {
  let before: Lamps = {};
  let flashed: boolean | undefined;
  /** When the red clearance of each phase is over. */
  const clearances = new Map<number, number>();

  const passed = (now: number): CabinetEvent[] =>
    [...clearances]
      .filter(([, at]) => at <= now)
      .sort(([, one], [, other]) => one - other)
      .flatMap(([phase, at]) => {
        clearances.delete(phase);
        return [RED_CLEARANCE_END, PHASE_OFF].map((code) => ({ at, code, parameter: phase }));
      });

  const changeOf = (group: Group, to: Lamp, at: number): CabinetEvent[] => {
    const phase = numbers.groups.get(group.id);
    const from = before[group.id];
    // A log may begin in the middle of a green.
    if (phase === undefined || from === undefined || from === to) return [];
    const isWalk = group.kind === 'pedestrian';
    const codes = isWalk ? walkCodes(from, to) : phaseCodes(from, to);
    if (codes.includes(RED)) clearances.set(phase, at + group.redClearanceS * 1000);
    // Green ends the clearance of a phase that is served again at once.
    const isEarly = codes.includes(GREEN) && clearances.delete(phase);
    const all = isEarly ? [RED_CLEARANCE_END, PHASE_OFF, ...codes] : codes;
    return all.map((code) => ({ at, code, parameter: phase }));
  };

  return {
    passed,
    shown: (at, lamps) => {
      const over = passed(at);
      const changes = groups.flatMap((group) => changeOf(group, lamps[group.id] ?? 'dark', at));
      const isFlash = Object.values(lamps).some(isFlashing);
      const parameter = isFlash ? FLASHES : DOES_NOT_FLASH;
      const flash = isFlash === flashed ? [] : [{ at, code: FLASH_CHANGE, parameter }];
      [before, flashed] = [lamps, isFlash];
      return [...over, ...flash, ...changes];
    },
  };
};

const phaseCodes = (from: Lamp, to: Lamp): number[] => {
  const [was, is] = [isGreen(from), isGreen(to)];
  if (was && is) return [];
  const isClear = to === 'red' || to === 'redAmber';
  return [
    ...(was ? [GREEN_END] : []),
    ...(from === 'amber' ? [YELLOW_END] : []),
    ...(to === 'amber' ? [YELLOW] : []),
    ...((was || from === 'amber') && isClear ? [RED] : []),
    ...(is ? [PHASE_ON, GREEN] : []),
  ];
};

const walkCodes = (from: Lamp, to: Lamp): number[] => {
  if (isGreen(to)) return isGreen(from) ? [] : [WALK];
  if (to === 'amber') return [PEDESTRIAN_CLEARANCE];
  return to === 'red' && (isGreen(from) || from === 'amber') ? [DONT_WALK] : [];
};
