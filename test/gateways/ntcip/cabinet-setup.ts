/** Sets up a virtual controller with random traffic and a supervisor, and judges their logs. */
import type { CabinetEvent } from '../../../formats/event-log/recording/cabinet-event.ts';
import { VirtualController } from '../../../gateways/ntcip/virtual-controller/controller.ts';
import {
  type ControllerDatabase,
  defaultDatabase,
} from '../../../gateways/ntcip/virtual-controller/database.ts';
import { createRandomTraffic } from '../../../gateways/ntcip/virtual-controller/random-traffic.ts';
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import {
  type CabinetOptions,
  describeController,
  VirtualCabinet,
} from '../../../tools/ntcip/virtual-cabinet.ts';

/** The tests name objects by their numbers in the MIB, independently of the client's table. */
export const ASC = '1.3.6.1.4.1.1206.4.2.1';
export const OMIT = `${ASC}.1.5.1.2.1`;
export const HOLD = `${ASC}.1.5.1.4.1`;
export const FORCE_OFF = `${ASC}.1.5.1.5.1`;
export const CALL = `${ASC}.1.5.1.6.1`;
export const SYSTEM_PATTERN = `${ASC}.4.14.0`;
export const CONTROLS = [OMIT, HOLD, FORCE_OFF, CALL, SYSTEM_PATTERN];

export const isReleased = (controller: VirtualController): boolean =>
  CONTROLS.every((oid) => controller.get(oid) === 0);

interface SetUpOptions extends Pick<CabinetOptions, 'steering' | 'link' | 'seed'> {
  readonly database?: Partial<ControllerDatabase>;
  readonly intersection?: Partial<NumberedIntersection>;
  readonly vehiclesPerHour?: readonly number[];
  readonly pedestriansPerHour?: number;
}

export const setUpCabinet = async (options: SetUpOptions = {}) => {
  const { seed = 1, vehiclesPerHour, pedestriansPerHour = 30 } = options;
  const controller = new VirtualController(defaultDatabase(options.database));
  const log: CabinetEvent[] = [];
  controller.onEvent(({ timeMs: at, code, parameter }) => log.push({ at, code, parameter }));
  const { step } = createRandomTraffic(controller, { seed, vehiclesPerHour, pedestriansPerHour });
  const { intersection: described } = await describeController(controller);
  const intersection = { ...described, ...options.intersection };
  const cabinet = new VirtualCabinet({ ...options, controller, step, intersection });
  return { controller, cabinet, log, step };
};

/** Returns the events of `log` within a period that have no counterpart in `other`. */
export const findUnmatched = (
  log: readonly CabinetEvent[],
  other: readonly CabinetEvent[],
  { fromMs, untilMs, toleranceMs }: { fromMs: number; untilMs: number; toleranceMs: number },
): CabinetEvent[] => {
  const unused = new Set(other);
  return log.filter(({ at, code, parameter }) => {
    const match = [...unused].find(
      (one) =>
        one.code === code && one.parameter === parameter && Math.abs(one.at - at) <= toleranceMs,
    );
    if (match) unused.delete(match);
    return !match && at >= fromMs && at <= untilMs;
  });
};

/** Returns the longest time from a vehicle or pedestrian call to its green or walk. */
export const findLongestWaitS = (log: readonly CabinetEvent[], nowMs: number): number => {
  const waitsMs = log.flatMap(({ at, code, parameter }, k) => {
    const served = { 43: 1, 45: 21 }[code];
    if (served === undefined) return [];
    const end = log
      .slice(k)
      .find(
        (one) =>
          one.parameter === parameter && (one.code === served || (code === 43 && one.code === 44)),
      );
    return [(end?.at ?? nowMs) - at];
  });
  return Math.max(...waitsMs) / 1000;
};

/** True if one through phase is yellow while the opposite one is green. */
export const showsYellowTrap = (controller: VirtualController): boolean =>
  [
    [2, 6],
    [6, 2],
    [4, 8],
    [8, 4],
  ].some(
    ([a = 0, b = 0]) =>
      controller.phaseColour(a) === 'yellow' && controller.phaseColour(b) === 'green',
  );
