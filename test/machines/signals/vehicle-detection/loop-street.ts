/** Runs vehicle detection on scripted loops. Each signal group has one lane of the same name. */
import { arrivalsMachine } from '../../../../machines/signals/vehicle-detection/arrivals.ts';
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { LoopReading, SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Link } from '../../../../protocol/district/district.ts';
import { MachineRunner } from '../../machine-runner.ts';
import { junction, traffic } from '../signal-control/traffic-estimates.ts';

export type Values = Pick<LoopReading, 'passed' | 'occupancy' | 'gapS'>;
export const EMPTY: Values = { passed: 0, occupancy: 0, gapS: 100 };
export const OCCUPIED: Values = { passed: 0, occupancy: 1, gapS: 0 };
/** Returns the values of a loop that a vehicle passes every `headwayS` seconds. */
export const stream = (second: number, headwayS: number): Values => {
  const passed = second % headwayS === 0 ? 1 : 0;
  return { passed, occupancy: passed / 2, gapS: 0.2 + (second % headwayS) };
};

export const loop = (group: string, values: Values, place: LoopReading['place'] = 'stopLine') => ({
  kind: 'loop' as const,
  loop: `${place} ${group}`,
  place,
  distanceM: place === 'stopLine' ? 2 : 60,
  lanes: [group],
  groups: [group],
  ...values,
});

export const A: Lamps = { a: 'green', b: 'red' };
export const B: Lamps = { a: 'red', b: 'green' };

export class Street {
  readonly runner;

  constructor(intersection: Intersection = junction, links: Link[] = []) {
    this.runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links });
  }

  run(
    seconds: number,
    lamps: Lamps,
    readingsAt: (second: number) => LoopReading[],
    more: Partial<SensorFrame> = {},
  ): this {
    this.runner.send({ type: 'lamps.shown', lamps });
    for (let second = 0; second < seconds; second += 1) {
      this.runner.pass(1000);
      const frame = { sensing: 'loops', stepS: 1, readings: readingsAt(second), ...more } as const;
      this.runner.send({ type: 'sensors.read', ...frame });
    }
    return this;
  }

  get expected() {
    const events = this.runner.emitted.map(({ event }) => event);
    return events.findLast((event) => event.type === 'arrivals.expected') ?? traffic([], []);
  }

  queueOn(lane: string): number {
    return this.expected.lanes.find((one) => one.lane === lane)?.vehicles.length ?? 0;
  }
}
