/**
 * Connects a virtual controller to a SUMO junction: SUMO's stop-line zones operate the detectors,
 * and the phases operate SUMO's traffic light. The junction has no pedestrians.
 */
import type { Junction, JunctionMovement } from '../../../formats/sumo/junction-scenario.ts';
import { startSumo } from '../../../formats/sumo/sumo.ts';
import { get, setTrafficLight } from '../../../formats/sumo/traci/commands.ts';
import { createSubscription } from '../../../formats/sumo/traci/observations.ts';
import { laneArea, trafficLight } from '../../../formats/sumo/traci/variables.ts';
import type { VirtualController } from './controller.ts';
import { toTenths } from './database.ts';
import type { UtdfIntersection } from './utdf-database.ts';

export interface SumoTrafficOptions {
  readonly intersection: UtdfIntersection;
  /** The result of `writeJunction` for the intersection. */
  readonly junction: Junction;
  /** The path of a route file. */
  readonly traffic: string;
  readonly seed: number;
  /** SUMO's step length, a multiple of 0.1 s. Default: 0.1 s. */
  readonly stepS?: number;
  /** Further arguments for SUMO, such as `--tripinfo-output`. */
  readonly args?: readonly string[];
  readonly program?: 'sumo' | 'sumo-gui';
}

export interface SumoTraffic {
  /** Simulates 0.1 s of traffic, and steps the controller once. */
  step(): Promise<void>;
  close(): Promise<unknown>;
}

const zones = createSubscription(laneArea, ['vehicleIds']);

export const startSumoTraffic = async (
  controller: VirtualController,
  options: SumoTrafficOptions,
): Promise<SumoTraffic> => {
  const { intersection, junction, traffic, seed, stepS = 0.1, args = [] } = options;
  const { id, detectors } = intersection;
  const files = ['-n', junction.network, '-r', traffic, '-a', junction.detectors];
  const settings = ['--seed', `${seed}`, '--step-length', `${stepS}`, '--no-warnings', 'true'];
  const { client, close } = await startSumo({
    args: [...files, ...settings, ...args],
    environment: process.env,
    program: options.program ?? 'sumo',
  });
  const lanes = detectors.map(
    ({ movement, lane }) =>
      junction.laneMovements.filter((one) => one.movement.column === movement.column)[lane]?.lane,
  );
  try {
    const links = (await client.request(get(trafficLight, 'controlledLinks', id))).map(
      ([link]) =>
        junction.laneMovements.find(
          ({ lane, exit }) => link?.from === lane && link.to.startsWith(`${exit}_`),
        )?.movement,
    );
    await client.requestAll([...new Set(lanes)].flatMap((lane) => (lane ? [zones.on(lane)] : [])));
    const stepSumo = async () => {
      const state = links.map((link) => (link ? showLink(controller, link) : 'r')).join('');
      const observed = zones.in(await client.step([setTrafficLight(id, 'state', state)]));
      lanes.forEach((lane, k) => {
        controller.setVehicleDetector(k + 1, Boolean(observed.get(lane ?? '')?.vehicleIds.length));
      });
    };
    return {
      step: async () => {
        if (toTenths(controller.timeMs / 1000) % toTenths(stepS) === 0) await stepSumo();
        controller.step();
      },
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
};

/** Returns SUMO's state of a link. In flash all phases are off, so traffic stops. */
const showLink = (controller: VirtualController, movement: JunctionMovement): string => {
  const { protectedPhases, permittedPhases } = movement;
  const overlap = controller.database.overlaps.findIndex((o) => `${o}` === `${protectedPhases}`);
  const own =
    overlap < 0
      ? protectedPhases.map((phase) => controller.phaseColour(phase))
      : [controller.overlapColour(overlap + 1)];
  const permitted = permittedPhases.map((phase) => controller.phaseColour(phase));
  if (own.includes('green')) return 'G';
  if (permitted.includes('green')) return 'g';
  return [...own, ...permitted].includes('yellow') ? 'y' : 'r';
};
