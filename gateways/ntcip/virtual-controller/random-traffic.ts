/** Seeded random traffic for a virtual controller: a queue at each stop-line detector. */
import { createRandom } from '../../../simulation/district/random.ts';
import type { VirtualController } from './controller.ts';

const STEPS_PER_HOUR = 36_000;
/** A queue discharges one vehicle every 2 s, and the loop is free for 0.6 s between them. */
const HEADWAY_TENTHS = 20;
const GAP_TENTHS = 6;
const PRESS_TENTHS = 4;
const QUEUE_MAX = 60;

export interface RandomTrafficOptions {
  readonly seed: number;
  /** The volume at each vehicle detector. Default: 450 for even phases on recall, else less. */
  readonly vehiclesPerHour?: readonly number[] | undefined;
  /** The presses of each push button. */
  readonly pedestriansPerHour?: number;
}

/** Each `step` simulates 0.1 s of traffic, and steps the controller once. */
export const createRandomTraffic = (
  controller: VirtualController,
  { seed, vehiclesPerHour, pedestriansPerHour = 15 }: RandomTrafficOptions,
): { step(): void } => {
  const random = createRandom(seed, 'virtual controller');
  const { phases, vehicleDetectors, pedestrianDetectors } = controller.database;
  const defaultVolume = (phase: number) => {
    if (phase % 2 === 1) return 80;
    return phases.find(({ number }) => number === phase)?.recall === 'none' ? 220 : 450;
  };
  const lanes = vehicleDetectors.map((phase, k) => ({
    phase,
    volume: vehiclesPerHour?.[k] ?? defaultVolume(phase),
    queue: 0,
    movingTenths: 0,
  }));
  const buttons = pedestrianDetectors.map(() => ({ pressedTenths: 0 }));
  return {
    step: () => {
      lanes.forEach((lane, k) => {
        if (random.chance(lane.volume / STEPS_PER_HOUR) && lane.queue < QUEUE_MAX) lane.queue += 1;
        const mayStart = lane.queue > 0 && controller.phaseColour(lane.phase) === 'green';
        if (mayStart || lane.movingTenths > 0) lane.movingTenths += 1;
        if (lane.movingTenths === HEADWAY_TENTHS) {
          lane.queue -= 1;
          lane.movingTenths = 0;
        }
        const isOccupied = lane.queue > 0 && lane.movingTenths < HEADWAY_TENTHS - GAP_TENTHS;
        controller.setVehicleDetector(k + 1, isOccupied);
      });
      buttons.forEach((button, k) => {
        const isPressed = random.chance(pedestriansPerHour / STEPS_PER_HOUR);
        button.pressedTenths = isPressed ? PRESS_TENTHS : Math.max(0, button.pressedTenths - 1);
        controller.setPedestrianDetector(k + 1, button.pressedTenths > 0);
      });
      controller.step();
    },
  };
};
