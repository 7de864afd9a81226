/**
 * Converts the timing of an actuated controller to a SUMO program of type NEMA
 * (https://sumo.dlr.de/docs/Simulation/NEMA.html), whose greens gap out like the controller's.
 */
import type { ActuatedController, ActuatedPhase } from '../../synchro/actuation.ts';
import { lampsOf } from '../../synchro/signal-groups.ts';
import type { SumoPhase, SumoProgram } from '../signal-programs.ts';
import type { SumoNetwork } from '../sumo-network.ts';
import type { FittedLight } from './fit-district.ts';
import { IN_SIDE_MAX, type Misfit, type Side, sidesOf } from './nema-rings.ts';
import { phaseStates } from './phase-states.ts';

/** Values of the UTDF `Recall` field; 0 means no recall. */
const RECALL = { minimum: 1, pedestrian: 2, maximum: 3 };

export interface NemaProgram {
  readonly program: Omit<SumoProgram, 'id'>;
  /** Warnings about differences between the program and the controller. */
  readonly remarks: readonly string[];
}

/**
 * Returns the NEMA program for a traffic light, or the reason why SUMO cannot run its controller.
 */
export const nemaProgram = (
  fitted: FittedLight,
  controller: ActuatedController,
  network: Pick<SumoNetwork, 'edges'>,
): NemaProgram | Misfit => {
  const { isPretimed, isCoordinated, phases, nodes } = controller;
  if (isPretimed) return { reason: 'the controller is pretimed' };
  if (nodes.length > 1) return { reason: 'the controller also operates another traffic light' };
  const sides = sidesOf(controller);
  if ('reason' in sides) return sides;
  const lamps = lampsOf(controller);
  const isKnown = (id: string) => lamps.some(({ group }) => group.id === id);
  const stranger = [...fitted.heads.values()].find((head) => head && !isKnown(head.group));
  if (stranger) return { reason: `the UTDF file has no signal group ${stranger.group}` };
  const redS = redsOf(sides);
  const greenS = (phase: ActuatedPhase) =>
    rounded(phase.splitS - phase.amberS - (redS.get(phase.number) ?? 0));
  const endless = phases.find(({ gapS }) => gapS === undefined);
  if (endless) return { reason: `phase ${endless.number} has no VehExt in the UTDF file` };
  const short = phases.find((phase) => greenS(phase) < phase.minGreenS);
  if (short) return { reason: `the minimum green of phase ${short.number} exceeds its split` };
  const { states, unseen } = phaseStates(fitted, phases, lamps);
  const program = {
    light: fitted.light.id,
    type: 'NEMA',
    offsetS: isCoordinated ? offsetOf(sides[0], controller) : 0,
    params: new Map([
      ...ringSettings(sides, controller),
      ...recallSettings(controller, unseen),
      ...sensorSettings(fitted, controller, network),
    ]),
    phases: phases.map((phase): SumoPhase => {
      const { number, gapS = 0, amberS: yellowS, minGreenS } = phase;
      const [state, maxS] = [states.get(number) ?? '', greenS(phase)];
      return {
        durationS: maxS,
        state,
        maxS,
        // SUMO warns about a phase without detectors unless the phase has a fixed duration.
        minS: state.includes('G') ? minGreenS : maxS,
        nema: { name: `${number}`, yellowS, redS: redS.get(number) ?? 0, gapS },
      };
    }),
  };
  return { program, remarks: remarksOn(phases, redS) };
};

const remarksOn = (
  phases: readonly ActuatedPhase[],
  redS: ReadonlyMap<number, number>,
): string[] => {
  const longer = phases.flatMap(({ number, redClearanceS }) => {
    const moreS = rounded((redS.get(number) ?? 0) - redClearanceS);
    if (moreS <= 0) return [];
    return `phase ${number} turns red ${moreS} s earlier, to cross the barrier together with the other ring`;
  });
  const shrinking = phases.filter((phase) => phase.isGapReduced).map(({ number }) => number);
  const gaps = `gap reduction is not exported for phases ${shrinking.join(', ')}`;
  return [...longer, ...(shrinking.length > 0 ? [gaps] : [])];
};

/**
 * Returns the red clearance of each phase. Phases that end at the same barrier get equal change
 * intervals, because SUMO 1.15 otherwise never crosses the barrier
 * (https://github.com/eclipse-sumo/sumo/issues/12989).
 */
const redsOf = (sides: readonly Side[]): Map<number, number> => {
  const reds = new Map(
    sides.flat(2).map(({ number, redClearanceS }) => [number, redClearanceS] as const),
  );
  for (const side of sides) {
    const ending = side.flatMap((ring) => ring.at(-1) ?? []);
    const changeS = Math.max(...ending.map((one) => one.amberS + one.redClearanceS));
    for (const { number, amberS } of ending) reds.set(number, rounded(changeS - amberS));
  }
  return reds;
};

type Settings = readonly (readonly [key: string, value: string])[];

const ringSettings = (
  [first, second]: readonly [Side, Side],
  { isCoordinated, cycleS }: ActuatedController,
): Settings => {
  const ring = (place: 0 | 1) => listed([...padded(first[place]), ...padded(second[place])]);
  const ending = (side: Side) => listed(side.flatMap((phases) => phases.at(-1)?.number ?? []));
  return [
    ['ring1', ring(0)],
    ['ring2', ring(1)],
    ['barrierPhases', ending(second)],
    ['barrier2Phases', ending(first)],
    ['coordinate-mode', `${isCoordinated}`],
    ['total-cycle-length', `${cycleS}`],
    ['controllerType', 'TS2'],
  ];
};

/** Pads a ring's phase list with 0, because SUMO locates the barrier by position in the ring. */
const padded = (ring: Side[0]): number[] => {
  const numbers = ring.map(({ number }) => number);
  return numbers.length < IN_SIDE_MAX ? [0, ...numbers] : numbers;
};

/**
 * Returns the recall parameters. Phases with an undetected lane (`unseen`) get minimum recall, so
 * that they are served in every cycle.
 */
const recallSettings = (
  { phases, referencePhases }: ActuatedController,
  unseen: readonly number[],
): Settings => {
  const having = (...recalls: readonly number[]) =>
    phases.filter(({ recall }) => recalls.includes(recall)).map(({ number }) => number);
  const least = new Set([...having(RECALL.minimum, RECALL.pedestrian), ...unseen]);
  const others = phases.filter(({ number }) => !referencePhases.includes(number));
  return [
    ['minRecall', listed([...least].sort((a, b) => a - b))],
    ['maxRecall', listed(having(RECALL.maximum))],
    // SUMO has a single force-off setting for all phases.
    ['fixForceOff', `${others.every((phase) => phase.isForcedOffByClock)}`],
  ];
};

/**
 * Returns the detector lengths, limited to the shortest lane. SUMO exits with an error if a
 * detector is longer than its lane.
 */
const sensorSettings = (
  { light }: FittedLight,
  { sensorsM }: ActuatedController,
  { edges }: Pick<SumoNetwork, 'edges'>,
): Settings => {
  const lengthsM = light.signals.flatMap(({ movements }) =>
    movements.flatMap(({ from, fromLane }) => edges.get(from)?.lanes[fromLane]?.lengthM ?? []),
  );
  const reach = (wantedM: number) => `${Math.min(wantedM, Math.floor(Math.min(...lengthsM)))}`;
  return [
    ['detector-length', reach(sensorsM.other)],
    ['detector-length-leftTurnLane', reach(sensorsM.left)],
  ];
};

/**
 * Computes the program offset. SUMO's cycle starts at the beginning of the first coordinated phase.
 */
const offsetOf = (side: Side, { offsetS, cycleS }: ActuatedController): number => {
  const begins = side.flatMap((ring) => {
    const phase = ring.at(-1);
    const afterS = ring.slice(0, -1).reduce((sum, { splitS }) => sum + splitS, 0);
    return phase ? [{ afterS, startS: phase.startS }] : [];
  });
  const first = begins.reduce((a, b) => (b.afterS < a.afterS ? b : a));
  return rounded((first.startS + offsetS) % cycleS);
};

const listed = (numbers: readonly number[]): string => numbers.join(',');

const rounded = (seconds: number): number => Math.round(seconds * 1000) / 1000;
