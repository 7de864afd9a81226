/** Runs a SUMO scenario with an oracle for empty greens at each light under adaptive control. */
import { followsPhases } from '../../../actors/district/observability/node-forecast.ts';
import { get } from '../../../formats/sumo/traci/commands.ts';
import { lane } from '../../../formats/sumo/traci/variables.ts';
import { VEHICLE_SPACE_M } from '../../../machines/signals/intersection-model/tuning.ts';
import type { Simulation } from '../../../simulation/district/simulation.ts';
import { type DriveSetup, type DriveStep, drive } from '../../../studies/drive/drive-run.ts';
import type { RunningScenario } from '../../../studies/drive/simulator/running-scenario.ts';
import { EmptyGreenOracle } from './oracle.ts';

export const driveWithOracle = async (setup: DriveSetup) => {
  const oracles = new Map(
    setup.district.intersections.map((one) => [one.id, new EmptyGreenOracle(one)]),
  );
  const onStep = async (state: DriveStep) => {
    const { districts, traffic, step, lamps } = state;
    const driving = step.sightings.filter(({ vehicle }) => !step.atPlannedStop.has(vehicle));
    for (const simulation of districts.all) {
      for (const { id, node } of simulation.district.intersections) {
        await oracles.get(id)?.observe({
          timeS: step.timeS,
          stepS: traffic.stepS,
          lamps: lamps.get(id) ?? {},
          isHeldByPlanner: node !== undefined && isHeldByPlanner(simulation, node),
          vehicles: driving.filter(({ intersection }) => intersection === id),
          pedestrians: step.people.flatMap((one) => (one.intersection === id ? one.group : [])),
          hasRoom: (exit) => hasRoom(traffic, exit),
        });
      }
    }
    await setup.onStep?.(state);
  };
  const outcome = await drive({ ...setup, discardsOutputs: true, onStep });
  return { ...outcome, emptyGreens: [...oracles.values()].flatMap(({ periods }) => periods) };
};

const isHeldByPlanner = (simulation: Simulation, node: string): boolean => {
  const phases = simulation.node(node).getSnapshot('phases');
  if (!phases || !followsPhases(phases)) return false;
  const { mode, current, next } = phases.context;
  return mode.report.mode === 'adaptive' && !next && current?.hold?.rule === 'planner';
};

/** True if another car fits behind the vehicles that stand on a lane. */
const hasRoom = async ({ sumo: { client } }: RunningScenario, id: string): Promise<boolean> => {
  const halting = await client.request(get(lane, 'halting', id));
  if (halting === 0) return true;
  return (halting + 1) * VEHICLE_SPACE_M <= (await client.request(get(lane, 'lengthM', id)));
};
