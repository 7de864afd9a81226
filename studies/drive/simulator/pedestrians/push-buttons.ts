/**
 * Simulates the pedestrians at the crossings that a program states, but that the network lacks. They
 * press the button and wait for the walk, and are no obstacle to vehicles. Their arrivals depend only
 * on the seed, so every control gets the same calls. Nodes receive the calls as sensor readings, and
 * a program that SUMO runs is made to serve them.
 */
import { findCrossingGroup } from '../../../../formats/sumo/import/on-call-crossings.ts';
import type { SumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { readDualRing } from '../../../../formats/sumo/programs/dual-ring.ts';
import {
  mergePrograms,
  type SumoProgram,
} from '../../../../formats/sumo/programs/signal-programs.ts';
import { listUsedCrossings } from '../../../../formats/sumo/programs/used-crossings.ts';
import type { MatchedLight } from '../../../../formats/sumo/signal-heads.ts';
import type { TraciClient } from '../../../../formats/sumo/traci/client.ts';
import { type Command, get } from '../../../../formats/sumo/traci/commands.ts';
import { laneArea, trafficLight } from '../../../../formats/sumo/traci/variables.ts';
import { assert } from '../../../../protocol/assert.ts';
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import { createRandom, type Random } from '../../../../simulation/district/random.ts';
import type { WaitingPedestrian } from '../../../../simulation/traffic/pedestrian-waits.ts';
import type { CrossingSignal } from './pedestrian-sensor.ts';
import { type CrossingState, type ProgramHold, showsGreen } from './program-hold.ts';
import { createRingHold } from './ring-hold.ts';
import { createSequenceHold } from './sequence-hold.ts';

interface ButtonOptions {
  readonly roads: Pick<SumoNetwork, 'programs'>;
  readonly intersections: readonly Intersection[];
  readonly lights: readonly MatchedLight[];
  readonly seed: number;
  readonly stepS: number;
}

interface ButtonStep {
  /** The time at the end of the step. */
  readonly timeS: number;
  /** The link states of each traffic light during the step. */
  readonly states: ReadonlyMap<string, string>;
  /** The lamps of the intersections that nodes control. */
  readonly lamps: ReadonlyMap<string, Lamps>;
}

export interface PushButtons {
  /** The crossings whose calls a node must get. */
  readonly signals: readonly CrossingSignal[];
  /** Returns the TraCI commands for the next step. */
  next(): readonly Command<unknown>[];
  /** Returns the number of pedestrians who arrived in a step, and those who wait after it. */
  observe(step: ButtonStep): Promise<{ arrivals: number; waiting: WaitingPedestrian[] }>;
}

interface Crossing extends CrossingState {
  readonly group: Group;
  readonly random: Random;
}

const HOUR_S = 3600;

/** A crossing for which the district has no signal group has no pedestrians under any control. */
export const createPushButtons = async (
  client: TraciClient,
  { roads, intersections, lights, seed, stepS }: ButtonOptions,
): Promise<PushButtons> => {
  const programs = mergePrograms(roads.programs);
  const sites = await Promise.all(
    lights.flatMap(({ light, intersection: id }) => {
      const program = programs.findLast((one) => one.light === light);
      const intersection = intersections.find((one) => one.id === id);
      if (!program || !intersection) return [];
      const crossings = listUsedCrossings(program).flatMap((crossing): Crossing | [] => {
        const group = findCrossingGroup(intersection.groups, crossing);
        const random = createRandom(seed, `pedestrians ${light} ${crossing.id}`);
        const times = { greenFromS: undefined, walkUntilS: 0, holdUntilS: 0 };
        return group ? { crossing, group, random, waiting: [], ...times } : [];
      });
      if (crossings.length === 0) return [];
      return createHold(client, program, stepS).then((hold) => ({ id, light, crossings, hold }));
    }),
  );
  let commands: Command<unknown>[] = [];
  let count = 0;
  return {
    signals: sites.flatMap(({ id, crossings }) =>
      crossings.flatMap(({ group }) => (group.onCall ? { intersection: id, group: group.id } : [])),
    ),
    next: () => commands,
    observe: async ({ timeS, states, lamps }) => {
      const countBefore = count;
      commands = [];
      for (const { id, light, crossings, hold } of sites) {
        for (const { crossing, random, waiting } of crossings) {
          if (!random.chance((crossing.pedestriansPerHour * stepS) / HOUR_S)) continue;
          count += 1;
          waiting.push(`call ${count}`);
        }
        const shown = lamps.get(id);
        if (shown) {
          for (const one of crossings) if (isGreen(shown[one.group.id])) one.waiting = [];
          continue;
        }
        const links = states.get(light) ?? '';
        for (const one of crossings) await followProgram(one, { hold, links, timeS, stepS });
        commands.push(...(await hold.listCommands(crossings, timeS)));
      }
      const waiting = sites.flatMap(({ id, crossings }) =>
        crossings.flatMap(({ group, waiting }) =>
          waiting.map((person) => ({ person, intersection: id, group: group.id })),
        ),
      );
      return { arrivals: count - countBefore, waiting };
    },
  };
};

/** Times the walk and the clearance of a crossing beside the green that SUMO has shown in a step. */
const followProgram = async (
  state: CrossingState,
  step: { hold: ProgramHold; links: string; timeS: number; stepS: number },
): Promise<void> => {
  const { hold, links, timeS, stepS } = step;
  const { crossing } = state;
  const stepFromS = timeS - stepS;
  const serveCall = (fromS: number) => {
    state.walkUntilS = fromS + crossing.walkS;
    state.holdUntilS = state.walkUntilS + crossing.clearanceS;
  };
  if (!showsGreen(links, crossing)) {
    state.greenFromS = undefined;
    return;
  }
  if (state.greenFromS === undefined) {
    state.greenFromS = stepFromS;
    if (state.waiting.length > 0) serveCall(stepFromS);
    if (!crossing.isOnCall) state.walkUntilS = stepFromS + hold.computeRecallWalkS(crossing);
  }
  if (stepFromS < state.walkUntilS) state.waiting = [];
  const isCalled = state.waiting.length > 0 && timeS >= state.holdUntilS;
  if (isCalled && (await hold.mayStartWalk(state, timeS, links))) serveCall(timeS);
};

/** A baseline may have replaced the program that states the crossings. */
const createHold = async (
  client: TraciClient,
  program: SumoProgram,
  stepS: number,
): Promise<ProgramHold> => {
  const { light } = program;
  const runningId = await client.request(get(trafficLight, 'program', light));
  const rings = program.type === 'NEMA' && program.id === runningId && readDualRing(program);
  if (rings)
    return createRingHold(client, {
      rings,
      stepS,
      detectorsByLink: await listDetectors(client, light),
    });
  const programs = await client.request(get(trafficLight, 'programs', light));
  const running = programs.find(({ id }) => id === runningId);
  assert(running, 'SUMO lists the program that it runs');
  return createSequenceHold(client, { program, running, stepS });
};

const listDetectors = async (client: TraciClient, light: string): Promise<string[][]> => {
  const ids = await client.request(get(laneArea, 'ids'));
  const lanes = await Promise.all(ids.map((id) => client.request(get(laneArea, 'lane', id))));
  const links = await client.request(get(trafficLight, 'controlledLinks', light));
  return links.map((link) => ids.filter((_, k) => link.some(({ from }) => from === lanes[k])));
};
