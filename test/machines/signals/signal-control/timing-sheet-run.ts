/**
 * Imports a random timing sheet, and runs its signal on the test bench with random traffic. The frames
 * come from the code of `greenwave inputs`. Even seeds run free, and odd seeds coordinated.
 */
import { expect } from 'vitest';
import { validateImport } from '../../../../formats/import/import-result.ts';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import { createSimulatedCabinet } from '../../../../gateways/inputs/simulated-cabinet.ts';
import { assert } from '../../../../protocol/assert.ts';
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import type { NumberedIntersection } from '../../../../protocol/district/district.ts';
import { createRandom, type Random } from '../../../../simulation/district/random.ts';
import {
  ACTUATION_RULES,
  type ActuatedSheet,
  judgeActuation,
} from '../../../../simulation/timing-check/actuation-oracle.ts';
import type {
  ActuatedPhase,
  DetectorRecord,
} from '../../../../simulation/timing-check/phase-record.ts';
import { findBrokenRules } from '../../../../simulation/timing-check/rules-oracle.ts';
import { listViolations, startBench } from '../../../../tools/synchro/controller-bench.ts';
import { DetectedLane, STEP_MS } from './detected-lane.ts';
import {
  type DrawnPhase,
  type DrawnSheet,
  drawTimingSheet,
  formatUtdf,
  type Heading,
  isCoordinatedPhase,
} from './random-timing-sheet.ts';

/** A coordinated signal needs up to two cycles to get in step. */
const START_UP_MS = 200_000;
const RUN_MS = 900_000;
/** The zones at the stop line: 6, 20, 50 and 65 ft. */
const ZONES_M = [1.8, 1.8, 6, 15, 20];
const ADVANCE_LOOP_M = 1.8;
/** Cars per hour. A lane draws one list, and changes between its rates about every `SPELL_S`. */
const SPARSE_VPH = [[0], [0, 0, 40]];
const BUSY_VPH = [
  [0, 150, 1800],
  [200, 600],
  [600, 2400],
];
const ANY_VPH = [...SPARSE_VPH, [0, 60, 300], ...BUSY_VPH];
const SPELL_S = 60;
/** The mean time for which oncoming traffic blocks a permitted turn, or leaves it a gap. */
const ONCOMING_SPELL_S = 3;
/** The leg from which an approach comes. */
const LEGS = { NB: 'S', SB: 'N', EB: 'W', WB: 'E' };

const PEDESTRIAN_RECALLS: Partial<Record<DrawnPhase['recall'], ActuatedPhase['pedestrianRecall']>> =
  { pedestrian: 'everyCycle', restInWalk: 'restInWalk' };

const findGroup = ({ groups }: NumberedIntersection, kind: string, { number }: DrawnPhase) =>
  groups.find((group) => group.kind === kind && group.number === number);

/** Takes only the names of the signal groups from the import. */
const describeSheet = (drawn: DrawnSheet, intersection: NumberedIntersection): ActuatedSheet => {
  const describePhase = (phase: DrawnPhase): ActuatedPhase => {
    const { ring, side, startS, greenS, recall } = phase;
    const vehicleRecall = recall === 'none' || recall === 'maximum' ? recall : 'minimum';
    return {
      id: findGroup(intersection, 'vehicle', phase)?.id ?? '',
      ring,
      side,
      green: { fromMs: startS * 1000, untilMs: (startS + greenS) * 1000 },
      minGreenMs: phase.minGreenS * 1000,
      recall: isCoordinatedPhase(drawn, phase) ? 'coordinated' : vehicleRecall,
      passageMs: phase.passageS * 1000,
      clearanceMs: (phase.amberS + phase.redClearanceS) * 1000,
      isThrough: !phase.isTurn,
      crossing: findGroup(intersection, 'pedestrian', phase)?.id,
      pedestrianRecall: PEDESTRIAN_RECALLS[recall] ?? 'none',
      permitsTurn:
        phase.hasPermittedTurn ||
        drawn.phases.some(({ permittedBy }) => permittedBy === phase.number),
    };
  };
  const { isCoordinated, cycleS, hasFixedForceOffs, phases } = drawn;
  return {
    phases: phases.map(describePhase),
    plan: isCoordinated ? { cycleMs: cycleS * 1000, hasFixedForceOffs } : undefined,
  };
};

interface LaneOptions {
  /** The lane's signal group, and its name in the district. */
  readonly group: string;
  readonly id: string;
  readonly demandsVph: readonly (readonly number[])[];
  readonly hasAdvanceLoop: boolean;
}

const drawLane = (random: Random, { demandsVph, hasAdvanceLoop, ...names }: LaneOptions) => {
  const zone = { distanceM: 0, lengthM: random.pick(ZONES_M) };
  const advance = { distanceM: random.pick([30, 60, 90]), lengthM: ADVANCE_LOOP_M };
  const road = new DetectedLane(hasAdvanceLoop ? [zone, advance] : [zone]);
  // The waiting limit serves a phase whose detector has seen nothing yet, so most get an early car.
  if (random.chance(0.95)) road.addCar();
  const ratesVph = random.pick(demandsVph);
  const gapShare = random.pick([0, 0.2, 0.7]);
  return { ...names, road, ratesVph, rateVph: random.pick(ratesVph), gapShare, hasGap: false };
};

const findLane = ({ groups }: NumberedIntersection, heading: Heading, direction: string) => {
  const [lane] = groups.flatMap(({ id: group, movements = [] }) =>
    movements
      .filter((one) => one.direction === direction && one.from.startsWith(`1.${LEGS[heading]}-`))
      .map(({ from: id }) => ({ group, id })),
  );
  return lane;
};

/** In a quiet run, the side street and the turns have so few cars that the main street rests. */
const drawTraffic = (
  random: Random,
  { phases }: DrawnSheet,
  intersection: NumberedIntersection,
) => {
  const isQuiet = random.chance(0.5);
  const [minorVph, majorVph] = isQuiet ? [SPARSE_VPH, BUSY_VPH] : [ANY_VPH, ANY_VPH];
  return phases.map((phase) => {
    const [through, left] = ['s', 'l'].map((one) => findLane(intersection, phase.heading, one));
    // The stem of a T-junction has only a turn.
    const own = phase.isTurn ? left : (through ?? left);
    assert(own !== undefined, 'every phase has a lane');
    const demandsVph = phase.side === 0 && !phase.isTurn ? majorVph : minorVph;
    const turn = phase.hasPermittedTurn ? left : undefined;
    return {
      lane: drawLane(random, { ...own, demandsVph, hasAdvanceLoop: random.chance(0.3) }),
      turn: turn && drawLane(random, { ...turn, demandsVph: minorVph, hasAdvanceLoop: false }),
      crossing: findGroup(intersection, 'pedestrian', phase),
      pressesPerHour: random.pick(isQuiet ? [0, 10] : [0, 10, 40]),
      pressesMs: [] as number[],
    };
  });
};

/** `isAdaptive` runs a coordinated sheet on 45 mph roads under adaptive control, which accepts no trap. */
export const runTimingSheet = (seed: number, { isAdaptive = false } = {}) => {
  const random = createRandom(seed, 'timing sheet');
  const drawn = drawTimingSheet(random, seed % 2 === 1);
  const utdf = formatUtdf(drawn, isAdaptive ? 45 : 30);
  const { district } = validateImport('sheet', importUtdf(utdf, { name: 'sheet' }));
  const [intersection] = district.intersections;
  assert(intersection?.control !== undefined, 'the import states the control');
  const sheet = describeSheet(drawn, intersection);
  const traffic = drawTraffic(random, drawn, intersection);
  const lanes = traffic.flatMap(({ lane, turn }) => (turn ? [lane, turn] : [lane]));
  const loops = lanes.flatMap(({ id, road }) => road.loops.map((loop) => ({ ...loop, lane: id })));
  const statesLengths = random.chance(0.5);
  const buildFrame = createSimulatedCabinet({
    intersection,
    loops: loops.map(({ lane, distanceM, lengthM }) => ({
      kind: 'loop',
      lane,
      distanceM,
      ...(statesLengths && { lengthM }),
    })),
    undetected: [],
    startMs: 0,
  });
  const bench = startBench(
    district,
    intersection.id,
    isAdaptive ? 'adaptive' : intersection.control,
  );
  const happens = (perHour: number) => random.chance((perHour * STEP_MS) / 3_600_000);
  for (let atMs = STEP_MS; atMs <= RUN_MS; atMs += STEP_MS) {
    bench.clock.run(atMs);
    const lamps = bench.changes.at(-1)?.lamps ?? {};
    for (const lane of lanes) {
      if (happens(3600 / SPELL_S)) lane.rateVph = random.pick(lane.ratesVph);
      if (happens(3600 / ONCOMING_SPELL_S)) lane.hasGap = random.chance(lane.gapShare);
      if (happens(lane.rateVph)) lane.road.addCar();
      const lamp = lamps[lane.group];
      const mustYield = lamp === 'greenPermissive' || traffic.some(({ turn }) => turn === lane);
      lane.road.step(atMs, { isOpen: isGreen(lamp) && (lane.hasGap || !mustYield) });
    }
    for (const { crossing, pressesPerHour, pressesMs } of traffic) {
      if (!crossing?.onCall || !happens(pressesPerHour)) continue;
      pressesMs.push(atMs);
      bench.send({ type: 'lamps.input', input: 'call', group: crossing.id, active: true });
    }
    if (atMs % 1000 !== 0) continue;
    const presences = loops.map(({ occupied }) =>
      occupied.slice(-3).map(({ fromMs, untilMs }) => ({ fromMs, toMs: untilMs })),
    );
    bench.send({ type: 'sensors.read', ...buildFrame(presences, atMs) });
  }
  const detectors = traffic.map(({ lane, turn, pressesMs }) => {
    const [stopLine = [], advance] = lane.road.loops.map(({ occupied }) => occupied);
    return [
      lane.group,
      { stopLine, advance, turn: turn?.road.loops[0]?.occupied, pressesMs },
    ] as const;
  });
  const record: DetectorRecord = {
    changes: bench.changes,
    detectors: Object.fromEntries(detectors),
    period: { fromMs: START_UP_MS, untilMs: RUN_MS - 30_000 },
  };
  const options = { toleranceMs: 3, allowsAcceptedTraps: !isAdaptive };
  return {
    drawn,
    sheet,
    bench,
    record,
    unsafe: [...listViolations(bench), ...findBrokenRules(intersection, bench.changes, options)],
    verdicts: judgeActuation(sheet, record),
  };
};

/** Runs the seeds, and expects no violation although every rule has applied `timesMin` times. */
export const expectActuation = (seeds: readonly number[], timesMin: number): void => {
  const runs = seeds.map((seed) => {
    const { unsafe, verdicts } = runTimingSheet(seed);
    const violations = verdicts.flatMap(({ rule, violation }) =>
      violation ? `${rule}: ${violation}` : [],
    );
    const failures = [...unsafe, ...violations].slice(0, 1).map((one) => `seed ${seed}: ${one}`);
    return { failures, verdicts };
  });
  expect(runs.flatMap(({ failures }) => failures)).toEqual([]);
  for (const rule of ACTUATION_RULES) {
    const applied = runs.flatMap(({ verdicts }) => verdicts.filter((one) => one.rule === rule));
    expect(applied.length, `the situations of the rule ${rule}`).toBeGreaterThanOrEqual(timesMin);
  }
};

/** To avoid a yellow trap, such a through phase ends with the oncoming one, and starts again. */
const restartsWithLaggingArrow = ({ phases }: DrawnSheet, through: DrawnPhase): boolean =>
  phases.some(
    (one) => one.isTurn && one.heading === through.heading && one.startS > through.startS,
  ) &&
  phases.some(
    (one) =>
      one.side === through.side &&
      one.heading !== through.heading &&
      (one.hasPermittedTurn || one.permittedBy !== undefined),
  );

/** Runs coordinated sheets under adaptive control, and expects safe lamps within the plan's cycle. */
export const expectKeptCycle = (seeds: readonly number[]): void => {
  for (const seed of seeds) {
    const { unsafe, drawn, sheet, bench } = runTimingSheet(seed, { isAdaptive: true });
    expect(unsafe, `seed ${seed}`).toEqual([]);
    const judged = bench.changes.filter(({ atMs }) => atMs > START_UP_MS);
    const cycles = Math.ceil((RUN_MS - START_UP_MS) / 1000 / drawn.cycleS);
    for (const [index, phase] of drawn.phases.entries()) {
      if (!isCoordinatedPhase(drawn, phase)) continue;
      const id = sheet.phases[index]?.id ?? '';
      const endsMax = (cycles + 1) * (restartsWithLaggingArrow(drawn, phase) ? 2 : 1);
      const ends = judged.filter(
        ({ lamps }, k) => isGreen(judged[k - 1]?.lamps[id]) && !isGreen(lamps[id]),
      );
      expect(ends.length, `the ambers of ${id} with seed ${seed}`).toBeLessThanOrEqual(endsMax);
    }
  }
};
