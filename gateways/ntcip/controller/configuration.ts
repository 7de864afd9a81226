/**
 * Reads a controller's database: phases, rings, overlaps and detectors. It also finds out how the
 * controller addresses each scalar, because vendors differ from the standard's instance `.0`.
 */
import type { ObjectReader } from './object-reader.ts';
import {
  type Column,
  DETECTOR_OPTIONS,
  type DetectorOption,
  numbersUpTo,
  oidOf,
  PHASE_OPTIONS,
  type PhaseOption,
  SCALARS,
  type Scalar,
} from './objects.ts';
import type { Failure, Value } from './session.ts';

/** The standard's instance, Econolite's and MaxTime's. */
const INSTANCES = ['.0', '.1', ''];
/** With one answer in five lost, ten attempts fail for one request in ten million. */
const ATTEMPTS = 10;
/** The MIB's limit for every table that is read here. */
const ROWS_MAX = 255;

export interface Phase {
  readonly number: number;
  readonly ring: number;
  /** The phases that may be green together with this one. */
  readonly concurrent: readonly number[];
  readonly minGreenS: number | undefined;
  readonly maxGreenS: number | undefined;
  readonly passageS: number | undefined;
  readonly yellowS: number | undefined;
  readonly redClearS: number | undefined;
  /** 0 for a phase without a pedestrian signal. */
  readonly walkS: number;
  readonly pedClearS: number | undefined;
  readonly recall: 'minimum' | 'maximum' | undefined;
  readonly hasPedestrianRecall: boolean;
  readonly options: readonly PhaseOption[];
  /** These two are read only for steering. */
  readonly hasGapReduction: boolean;
  readonly hasDynamicMaximum: boolean;
}

export interface Overlap {
  readonly number: number;
  /** The value of `overlapType`. */
  readonly type: number | undefined;
  readonly included: readonly number[];
  readonly modifiers: readonly number[];
}

export interface Detector {
  readonly number: number;
  readonly phase: number;
  readonly options: readonly DetectorOption[];
  /** The remaining settings are read only for steering. */
  readonly switchPhase: number;
  readonly delayS: number;
  readonly extendS: number;
  readonly queueLimitS: number;
  readonly failTimeS: number | undefined;
}

export interface Configuration {
  /** The OID of each scalar that the controller has. */
  readonly scalars: Readonly<Partial<Record<Scalar, string>>>;
  /** The enabled phases. */
  readonly phases: readonly Phase[];
  /** The enabled phases of each ring, in the order of sequence 1. */
  readonly rings: readonly (readonly number[])[];
  readonly overlaps: readonly Overlap[];
  /** The vehicle detectors that are assigned to an enabled phase. */
  readonly detectors: readonly Detector[];
  readonly detectorCount: number;
  readonly buttonCount: number;
  readonly preemptCount: number;
}

/** The controller does not answer, refuses to, or is not a signal controller. */
export class ControllerError extends Error {
  readonly kind: Failure['error'];

  constructor({ error, message }: Failure) {
    super(message);
    this.kind = error;
  }
}

type Values = ReadonlyMap<string, Value | undefined>;

/** Reads objects completely, or throws a `ControllerError`. */
export const readAll = async (reader: ObjectReader, oids: readonly string[]): Promise<Values> => {
  const { values, failure } = await reader.read(oids, ATTEMPTS);
  if (failure) throw new ControllerError(failure);
  return values;
};

/** Reads the configuration, or throws a `ControllerError`. */
export const readConfiguration = async (
  reader: ObjectReader,
  { hasControls = true } = {},
): Promise<Configuration> => {
  const { scalars, countOf } = await findScalars(reader);
  const phases = await readPhases(reader, countOf('maxPhases'), hasControls ? PHASE_SETTINGS : []);
  if (phases.length === 0) {
    throw new ControllerError({ error: 'noSuchName', message: 'no enabled NTCIP 1202 phase' });
  }
  const detectorCount = countOf('maxVehicleDetectors');
  const detectors = await readDetectors(
    reader,
    detectorCount,
    hasControls ? DETECTOR_SETTINGS : [],
  );
  return {
    scalars,
    phases,
    rings: await readRings(reader, phases),
    overlaps: await readOverlaps(reader, countOf('maxOverlaps')),
    detectors: detectors.filter(({ phase }) => phases.some(({ number }) => number === phase)),
    detectorCount,
    buttonCount: countOf('maxPedestrianDetectors'),
    preemptCount: countOf('maxPreempts'),
  };
};

const findScalars = async (reader: ObjectReader) => {
  const scalars: Partial<Record<Scalar, string>> = {};
  const found = new Map<Scalar, number>();
  for (const instance of INSTANCES) {
    const names = (Object.keys(SCALARS) as Scalar[]).filter((name) => !found.has(name));
    const values = await readAll(
      reader,
      names.map((name) => SCALARS[name] + instance),
    );
    for (const name of names) {
      const value = values.get(SCALARS[name] + instance);
      if (typeof value !== 'number') continue;
      scalars[name] = SCALARS[name] + instance;
      found.set(name, value);
    }
  }
  const countOf = (name: Scalar) => Math.max(0, Math.min(ROWS_MAX, found.get(name) ?? 0));
  return { scalars, countOf };
};

const readTable = async (reader: ObjectReader, columns: Column[], rows: readonly number[]) => {
  const oids = rows.flatMap((row) => columns.map((column) => oidOf(column, row)));
  const values = await readAll(reader, oids);
  return {
    integer: (column: Column, row: number): number | undefined => {
      const value = values.get(oidOf(column, row));
      return typeof value === 'number' && value >= 0 ? value : undefined;
    },
    phases: (column: Column, row: number) => toPhases(values.get(oidOf(column, row))),
  };
};

/** Decodes a list with one octet for each phase. Some controllers pad it with zeros. */
const toPhases = (value: Value | undefined): number[] =>
  value instanceof Uint8Array ? [...new Set(value)].filter((phase) => phase > 0) : [];

const TIMING_COLUMNS: Column[] = [
  'phaseWalk',
  'phasePedestrianClear',
  'phaseMinimumGreen',
  'phasePassage',
  'phaseMaximum1',
  'phaseYellowChange',
  'phaseRedClear',
  'phaseConcurrency',
];

const PHASE_SETTINGS: Column[] = ['phaseTimeToReduce', 'phaseDynamicMaxLimit'];
const DETECTOR_SETTINGS: Column[] = [
  'vehicleDetectorSwitchPhase',
  'vehicleDetectorDelay',
  'vehicleDetectorExtend',
  'vehicleDetectorQueueLimit',
  'vehicleDetectorFailTime',
];

const decodeOptions = <Name>(names: readonly Name[], bits: number | undefined) =>
  bits === undefined ? undefined : names.filter((_, bit) => (bits >> bit) & 1);

const readPhases = async (
  reader: ObjectReader,
  count: number,
  settings: Column[],
): Promise<Phase[]> => {
  const all = await readTable(reader, ['phaseRing', 'phaseOptions'], numbersUpTo(count));
  const ringOf = (phase: number) => all.integer('phaseRing', phase) ?? 0;
  const optionsOf = (phase: number): PhaseOption[] =>
    decodeOptions(PHASE_OPTIONS, all.integer('phaseOptions', phase)) ?? ['enabled'];
  const enabled = numbersUpTo(count).filter(
    (n) => ringOf(n) > 0 && optionsOf(n).includes('enabled'),
  );
  const { integer, phases } = await readTable(reader, [...TIMING_COLUMNS, ...settings], enabled);
  const areConcurrent = (a: number, b: number) =>
    ringOf(a) !== ringOf(b) &&
    phases('phaseConcurrency', a).includes(b) &&
    phases('phaseConcurrency', b).includes(a);
  return enabled.map((number) => {
    const fromTenths = (column: Column) => {
      const tenths = integer(column, number);
      return tenths === undefined ? undefined : tenths / 10;
    };
    const options = optionsOf(number);
    const minimumRecall = options.includes('minimumRecall') ? 'minimum' : undefined;
    return {
      number,
      ring: ringOf(number),
      concurrent: enabled.filter((other) => areConcurrent(number, other)),
      minGreenS: integer('phaseMinimumGreen', number),
      maxGreenS: integer('phaseMaximum1', number),
      passageS: fromTenths('phasePassage'),
      yellowS: fromTenths('phaseYellowChange'),
      redClearS: fromTenths('phaseRedClear'),
      walkS: integer('phaseWalk', number) ?? 0,
      pedClearS: integer('phasePedestrianClear', number),
      recall: options.includes('maximumRecall') ? 'maximum' : minimumRecall,
      hasPedestrianRecall: options.includes('pedestrianRecall'),
      options,
      hasGapReduction: Boolean(integer('phaseTimeToReduce', number)),
      hasDynamicMaximum: Boolean(integer('phaseDynamicMaxLimit', number)),
    };
  });
};

/** Phases that the sequence does not list follow in numerical order. */
const readRings = async (reader: ObjectReader, phases: readonly Phase[]): Promise<number[][]> => {
  const rings = [...new Set(phases.map(({ ring }) => ring))].sort((a, b) => a - b);
  const values = await readAll(
    reader,
    rings.map((ring) => oidOf('sequenceData', 1, ring)),
  );
  return rings.map((ring) => {
    const own = phases.filter((phase) => phase.ring === ring).map(({ number }) => number);
    const listed = toPhases(values.get(oidOf('sequenceData', 1, ring)));
    return [...new Set([...listed.filter((phase) => own.includes(phase)), ...own])];
  });
};

const readOverlaps = async (reader: ObjectReader, count: number): Promise<Overlap[]> => {
  const { phases } = await readTable(reader, ['overlapIncludedPhases'], numbersUpTo(count));
  const used = numbersUpTo(count).filter((n) => phases('overlapIncludedPhases', n).length > 0);
  const details = await readTable(reader, ['overlapType', 'overlapModifierPhases'], used);
  return used.map((number) => ({
    number,
    type: details.integer('overlapType', number),
    included: phases('overlapIncludedPhases', number),
    modifiers: details.phases('overlapModifierPhases', number),
  }));
};

const readDetectors = async (
  reader: ObjectReader,
  count: number,
  settings: Column[],
): Promise<Detector[]> => {
  const { integer } = await readTable(reader, ['vehicleDetectorCallPhase'], numbersUpTo(count));
  const used = numbersUpTo(count).filter((n) => integer('vehicleDetectorCallPhase', n));
  const details = await readTable(reader, ['vehicleDetectorOptions', ...settings], used);
  return used.map((number) => ({
    number,
    phase: integer('vehicleDetectorCallPhase', number) ?? 0,
    options: decodeOptions(DETECTOR_OPTIONS, details.integer('vehicleDetectorOptions', number)) ?? [
      'passage',
      'call',
    ],
    switchPhase: details.integer('vehicleDetectorSwitchPhase', number) ?? 0,
    delayS: (details.integer('vehicleDetectorDelay', number) ?? 0) / 10,
    extendS: (details.integer('vehicleDetectorExtend', number) ?? 0) / 10,
    queueLimitS: details.integer('vehicleDetectorQueueLimit', number) ?? 0,
    failTimeS: details.integer('vehicleDetectorFailTime', number),
  }));
};
