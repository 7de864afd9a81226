/** Runs a scenario under its own programs, and compares the loops' estimates with its vehicles. */
import { createActor } from 'xstate';
import type { arrivalsMachine } from '../../../machines/signals/vehicle-detection/arrivals.ts';
import type { TrafficEstimate } from '../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { prepareDrive } from '../../../studies/drive/drive-setup.ts';
import { createLampReader } from '../../../studies/drive/program-recording.ts';
import { startScenario } from '../../../studies/drive/simulator/running-scenario.ts';
import { addEstimateErrors, createQueueObserver, type EstimateErrors } from './estimate-errors.ts';

export interface Build {
  readonly name: string;
  readonly machine: typeof arrivalsMachine;
  readonly errors: EstimateErrors;
}

/** Returns a function that gives a build's estimate for each sensor frame. */
const startDetection = ({ machine }: Build, intersection: Intersection) => {
  const stoppedClock = { setTimeout: () => 0, clearTimeout: () => {} };
  const input = { id: intersection.id, intersection, links: [] };
  const actor = createActor(machine, { input, clock: stoppedClock }).start();
  let estimate: Pick<TrafficEstimate, 'lanes'> = { lanes: [] };
  actor.on('arrivals.expected', (event) => {
    estimate = event;
  });
  return (frame: SensorFrame, lamps: Lamps, at: number) => {
    actor.send({ type: 'lamps.shown', lamps, at });
    actor.send({ type: 'sensors.read', ...frame, at });
    return estimate;
  };
};

/** Adds the errors of one run to those of each build. */
export const judgeEstimates = async (
  file: string,
  builds: readonly Build[],
  { seed, durationS }: { readonly seed: number; readonly durationS: number },
): Promise<void> => {
  const { scenario, district } = await prepareDrive(
    file,
    { sensing: 'loops', fromNetwork: true },
    () => {},
  );
  const { intersections } = district;
  const sites = intersections.map((intersection) => ({
    intersection,
    observe: createQueueObserver(intersection),
    detections: builds.map((build) => ({ build, detect: startDetection(build, intersection) })),
  }));
  const traffic = await startScenario({
    scenario,
    intersections,
    sensing: 'loops',
    sights: true,
    environment: process.env,
    args: ['--seed', `${seed}`],
  });
  const readChanges = createLampReader(intersections, scenario);
  const shown = new Map<string, Lamps>();
  try {
    while (traffic.timeS < scenario.beginS + durationS) {
      const step = await traffic.step();
      const { reads, sightings, timeS } = step;
      for (const [id, lamps] of readChanges(step)) shown.set(id, lamps);
      for (const { intersection, observe, detections } of sites) {
        const [frame, lamps] = [reads.get(intersection.id), shown.get(intersection.id)];
        if (!frame || !lamps) continue;
        const queues = observe(sightings, timeS);
        for (const { build, detect } of detections) {
          const estimate = detect(frame, lamps, timeS * 1000);
          addEstimateErrors(build.errors, intersection, { lamps, estimate, queues, frame });
        }
      }
    }
  } finally {
    await traffic.close();
  }
};
