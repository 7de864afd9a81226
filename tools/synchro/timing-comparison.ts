/**
 * Compares the lamps of an imported controller with its UTDF file. The expected greens come from
 * `Start`, `End`, `Yellow` and `AllRed`; the import is used only as a black box.
 */
import { mod } from '../../protocol/arithmetic.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type {
  DistrictFile,
  Intersection,
  NumberedIntersection,
} from '../../protocol/district/district.ts';
import { listViolations, startBench } from './controller-bench.ts';
import { findGroupId, findSpans, type LampChange, type Span } from './lamp-records.ts';
import type { UtdfController, UtdfPhase } from './utdf-reader.ts';

export const MODES = ['fixed', 'coordinated, no sensors', 'coordinated, constant queues'] as const;
export type Mode = (typeof MODES)[number];

export const TOLERANCE_S = 1;
/**
 * A controller that starts with `stageAfterFlash` can need several cycles to synchronise. It takes
 * longest if the waiting limit ends the first cycle early, and no green may be lengthened.
 */
const WARM_UP_CYCLES = 7;
const COMPARED_CYCLES = 2;
export const RUN_CYCLES = WARM_UP_CYCLES + COMPARED_CYCLES + 1;
const QUEUE_VEHICLES = 10;

export interface Deviation {
  /** What was compared, such as `NBL (phase 3)`, `cycle` or `offset`. */
  readonly subject: string;
  /** The largest difference from the file. Infinite if a green is missing or added. */
  readonly errorS: number;
}

export interface LampRun {
  readonly changes: readonly LampChange[];
  readonly violations: readonly string[];
}

/** The result for a controller that the import has skipped. */
export const NOT_IMPORTED = [{ subject: 'import', errorS: Number.POSITIVE_INFINITY }];

/** Runs one controller, and returns the deviation of every green, the cycle and the offset. */
export const compareTiming = (
  district: DistrictFile,
  expected: UtdfController,
  mode: Mode,
): Deviation[] => {
  const intersection = district.intersections.find(({ id }) => id === expected.id);
  if (!intersection) return NOT_IMPORTED;
  return compareLamps(run(district, { expected, intersection }, mode), expected, intersection);
};

export const compareLamps = (
  { changes, violations }: LampRun,
  expected: UtdfController,
  intersection: Intersection,
): Deviation[] => {
  const signals = listSignals(expected, intersection).map((signal) => ({
    ...signal,
    shown: findShownGreens(changes, signal, expected.cycleS),
  }));
  return [
    ...violations.map((subject) => ({ subject, errorS: Number.POSITIVE_INFINITY })),
    ...signals.map(({ subject, phases, shown }) => ({
      subject,
      errorS: compareGreens(computeExpectedGreens(phases, expected.cycleS), shown, expected.cycleS),
    })),
    ...compareCycleAndOffset(expected, signals),
  ];
};

export const listPhasesWithoutVehicles = ({ phases, movements }: UtdfController): UtdfPhase[] => {
  const used = movements.flatMap((one) => [...one.protectedPhases, ...one.permittedPhases]);
  return phases.filter(({ number }) => !used.includes(number));
};

const run = (
  district: DistrictFile,
  { expected, intersection }: { expected: UtdfController; intersection: NumberedIntersection },
  mode: Mode,
) => {
  const control = mode === 'fixed' ? 'fixed' : 'coordinated';
  const bench = startBench(district, expected.id, control);
  const endS = RUN_CYCLES * expected.cycleS;
  for (let atS = 1; mode === 'coordinated, constant queues' && atS < endS; atS += 1) {
    bench.clock.run(atS * 1000);
    bench.send({ type: 'sensors.read', ...reportQueues(intersection, bench.driver.lamps()) });
  }
  bench.clock.run(endS * 1000);
  const changes = bench.changes.map(({ atMs, lamps }) => ({ atS: atMs / 1000, lamps }));
  return { changes, violations: listViolations(bench) };
};

/** Reports a queue for every vehicle signal group. The queue moves during green, but never ends. */
const reportQueues = ({ groups }: Intersection, lamps: Lamps): SensorFrame => ({
  sensing: 'lanes',
  stepS: 1,
  readings: groups
    .filter(({ kind }) => kind === 'vehicle')
    .map(({ id }) => ({
      kind: 'lane',
      nearM: 0,
      farM: 200,
      lanes: [id],
      groups: [id],
      vehicles: QUEUE_VEHICLES,
      queue: lamps[id]?.startsWith('green') ? QUEUE_VEHICLES - 2 : QUEUE_VEHICLES,
    })),
});

/** A signal group, and the phases in which the file gives it green. */
interface Signal {
  readonly subject: string;
  readonly group: string | undefined;
  readonly phases: readonly UtdfPhase[];
  /** True if only the protected green is compared. */
  readonly isProtected: boolean;
}

/** Lists one signal for each movement that has a phase, and one for each dummy phase. */
const listSignals = (expected: UtdfController, intersection: NumberedIntersection) => [
  ...expected.movements.flatMap((movement): Signal[] => {
    const { node, column, protectedPhases, permittedPhases } = movement;
    const isProtected = protectedPhases.length > 0;
    const numbers = isProtected ? protectedPhases : permittedPhases;
    const phases = expected.phases.filter(({ number }) => numbers.includes(number));
    const subject = `${node === expected.id ? '' : `${node} `}${column} (phase ${numbers.join(', ')})`;
    const group = findGroupId(intersection, movement);
    return phases.length > 0 ? [{ subject, group, phases, isProtected }] : [];
  }),
  ...listPhasesWithoutVehicles(expected)
    .filter(({ hasCrossing }) => !hasCrossing)
    .map((phase): Signal => {
      const group = intersection.groups.find(({ number }) => number === phase.number)?.id;
      return { subject: `dummy phase ${phase.number}`, group, phases: [phase], isProtected: true };
    }),
];

const findShownGreens = (
  changes: readonly LampChange[],
  { group = '', isProtected }: Signal,
  cycleS: number,
): Span[] =>
  findSpans(changes, ({ lamps }) =>
    isProtected ? lamps[group] === 'green' : lamps[group]?.startsWith('green') === true,
  ).filter(({ fromS }) => fromS >= WARM_UP_CYCLES * cycleS);

/** Returns the distance between two points of the cycle. */
const distanceS = (aS: number, bS: number, cycleS: number): number =>
  Math.min(mod(aS - bS, cycleS), mod(bS - aS, cycleS));

/** Returns the greens of a movement. Consecutive phases form one green, as an overlap does. */
const computeExpectedGreens = (phases: readonly UtdfPhase[], cycleS: number): Span[] => {
  const follows = (a: UtdfPhase, b: UtdfPhase) =>
    a !== b && distanceS(a.endS, b.startS, cycleS) < 0.01;
  return phases
    .filter((phase) => !phases.some((other) => follows(other, phase)))
    .map((first) => {
      const last = phases.reduce((end) => phases.find((next) => follows(end, next)) ?? end, first);
      const greenS = mod(last.endS - first.startS, cycleS) - last.changeS;
      return { fromS: first.startS, untilS: first.startS + greenS };
    });
};

/** Returns the largest error in the start, end or duration of a green. */
const compareGreens = (
  expected: readonly Span[],
  shown: readonly Span[],
  cycleS: number,
): number => {
  const errorS = (a: Span, b: Span) =>
    Math.max(
      distanceS(a.fromS, b.fromS, cycleS),
      distanceS(a.untilS, b.untilS, cycleS),
      Math.abs(a.untilS - a.fromS - (b.untilS - b.fromS)),
    );
  if (shown.length < COMPARED_CYCLES * expected.length) return Number.POSITIVE_INFINITY;
  return Math.max(...shown.map((green) => Math.min(...expected.map((one) => errorS(green, one)))));
};

/** The values of `Referenced To`. */
const REFERENCE = { lastGreen: 0, yellow: 1, red: 2, firstGreen: 3 };

/** Compares the cycle and the offset, both measured at the reference phases. */
const compareCycleAndOffset = (
  { cycleS, offsetS, referenceEvent, referencePhases, isCoordinated }: UtdfController,
  signals: readonly (Signal & { readonly shown: readonly Span[] })[],
): Deviation[] => {
  // A phase that drives only overlaps is seen in one whose green starts with it.
  const showsStart = ({ phases }: Signal) =>
    [REFERENCE.firstGreen, REFERENCE.lastGreen].includes(referenceEvent) &&
    computeExpectedGreens(phases, cycleS).every(({ fromS }) => fromS === phases[0]?.startS);
  const references = referencePhases.flatMap((number) => {
    const own = signals.filter(({ phases }) => phases[0]?.number === number);
    const signal = own.find(({ phases }) => phases.length === 1) ?? own.find(showsStart);
    const [first, second] = signal?.shown ?? [];
    if (!signal?.phases[0] || !first || !second) return [];
    const eventS =
      referenceEvent === REFERENCE.yellow
        ? first.untilS
        : referenceEvent === REFERENCE.red
          ? first.untilS + signal.phases[0].changeS
          : first.fromS;
    const lateS = mod(eventS - offsetS + cycleS / 2, cycleS) - cycleS / 2;
    return [{ lateS, cycleErrorS: Math.abs(second.fromS - first.fromS - cycleS) }];
  });
  if (references.length === 0) return [{ subject: 'cycle', errorS: Number.POSITIVE_INFINITY }];
  const pick = referenceEvent === REFERENCE.lastGreen ? Math.max : Math.min;
  const offset = {
    subject: 'offset',
    errorS: Math.abs(pick(...references.map((one) => one.lateS))),
  };
  return [
    { subject: 'cycle', errorS: Math.max(...references.map(({ cycleErrorS }) => cycleErrorS)) },
    ...(isCoordinated ? [offset] : []),
  ];
};
