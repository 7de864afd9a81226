/**
 * Generates a fault schedule from a seed. Faults include message loss, duplication, reordering and
 * latency; link cuts and arbitrary partitions; crashes with or without loss of the last writes;
 * lost disks, graceful stops, stalls, host suspensions, slow disks, clock drift and narrow links.
 */
import type { Faults as NetworkConditions } from '../../transport/simulated/memory.ts';
import { createRandom, type Random } from '../district/random.ts';
import type { BasicFault, Fault } from './faults.ts';

/**
 * Duration of a start-up partition. It is long enough for each side to bootstrap a cluster and
 * elect a leader.
 */
const INITIAL_PARTITION_MS = 12_000;

export const faultLevels = ['none', 'light', 'heavy'] as const;
/**
 * The intensity of fault injection in `simulate`:
 * - `none`: no faults.
 * - `light`: one fault every 20 s on average, without lost disks or host suspensions.
 * - `heavy`: one fault every 4 s on average, of any kind and with longer durations.
 */
export type FaultLevel = (typeof faultLevels)[number];

type Kind = BasicFault['kind'];

interface Severity {
  /** The mean time between faults. */
  readonly meanIntervalMs: number;
  readonly forMsMax: number;
  readonly stallMsMax: number;
  readonly driftPpmMax: number;
  readonly lossRatioMax: number;
  readonly latencyMsMax: number;
  readonly slownessMax: number;
  /** The relative frequency of each kind of fault. */
  readonly weights: Readonly<Record<Kind, number>>;
}

const light: Severity = {
  meanIntervalMs: 20_000,
  forMsMax: 8_000,
  stallMsMax: 1_500,
  driftPpmMax: 100,
  lossRatioMax: 0.05,
  latencyMsMax: 20,
  slownessMax: 20,
  weights: {
    crash: 3,
    wipe: 0,
    leave: 1,
    stall: 3,
    slowDisk: 1,
    drift: 1,
    cut: 1,
    partition: 1,
    weather: 3,
    suspend: 0,
  },
};

const heavy: Severity = {
  meanIntervalMs: 4_000,
  forMsMax: 20_000,
  stallMsMax: 8_000,
  driftPpmMax: 1_000,
  lossRatioMax: 0.3,
  latencyMsMax: 150,
  slownessMax: 200,
  weights: {
    crash: 6,
    wipe: 1,
    leave: 1,
    stall: 4,
    slowDisk: 2,
    drift: 1,
    cut: 4,
    partition: 4,
    weather: 4,
    suspend: 2,
  },
};

const severities = { light, heavy } as const;

/** Returns the maximum clock offset and drift for a given intensity of fault injection. */
export const clockErrorsOf = (level: FaultLevel) =>
  level === 'none'
    ? undefined
    : { offsetMsMax: 100_000_000, driftPpmMax: severities[level].driftPpmMax };

export interface ScheduleOptions {
  readonly seed: number;
  readonly nodes: readonly string[];
  readonly level: FaultLevel;
  /** The virtual time by which all faults have ended. */
  readonly untilMs: number;
}

/** Generates the faults for a seed, in chronological order. */
export const generateSchedule = ({ seed, nodes, level, untilMs }: ScheduleOptions): Fault[] => {
  if (level === 'none') return [];
  const severity = severities[level];
  const rng = createRandom(seed, 'faults');
  const faults: Fault[] = [];
  // In 30 % of the runs, faults can already occur during cluster bootstrap.
  let atMs = rng.chance(0.3) ? 0 : 8_000;
  for (;;) {
    // The intervals are exponentially distributed, which produces both bursts of faults and quiet
    // periods.
    atMs += -Math.log(1 - rng.next()) * severity.meanIntervalMs;
    if (atMs >= untilMs) return faults;
    const fault = generateFault(rng, { nodes, severity });
    const forMs = Math.min(Math.round(fault.forMs), untilMs - Math.round(atMs));
    faults.push({ ...fault, atMs: Math.round(atMs), forMs });
  }
};

const NARROW_KBIT_PER_S = [64, 128, 256, 512];
const NARROW_BUFFER_BYTES = [16_000, 64_000];
/** A narrow link begins once in this many of the other faults, on average. */
const FAULTS_PER_NARROW_LINK = 10;

/**
 * Generates periods in which one node has a narrow link. They have a random stream of their own, so
 * the other faults of a seed do not depend on them.
 */
export const generateNarrowLinks = ({ seed, nodes, level, untilMs }: ScheduleOptions): Fault[] => {
  if (level === 'none') return [];
  const { meanIntervalMs, forMsMax } = severities[level];
  const rng = createRandom(seed, 'narrow links');
  const faults: Fault[] = [];
  for (let atMs = 0; ;) {
    atMs += Math.round(-Math.log(1 - rng.next()) * meanIntervalMs * FAULTS_PER_NARROW_LINK);
    if (atMs >= untilMs) return faults;
    faults.push({
      kind: 'narrow',
      node: rng.pick(nodes),
      kbitPerS: rng.pick(NARROW_KBIT_PER_S),
      bufferBytes: rng.pick(NARROW_BUFFER_BYTES),
      atMs,
      forMs: Math.min(Math.round(rng.between(0, forMsMax)), untilMs - atMs),
    });
  }
};

/** Generates a partition at startup, so that several clusters bootstrap independently. */
export const generateInitialPartition = ({
  seed,
  nodes,
  untilMs,
}: Omit<ScheduleOptions, 'level'>): Fault => ({
  kind: 'partition',
  sides: generateSides(createRandom(seed, 'founding'), nodes),
  atMs: 0,
  forMs: Math.min(INITIAL_PARTITION_MS, untilMs),
});

const sampleKind = (rng: Random, weights: Severity['weights']): Kind => {
  const kinds = Object.entries(weights) as [Kind, number][];
  let sample = rng.below(kinds.reduce((sum, [, weight]) => sum + weight, 0));
  for (const [kind, weight] of kinds) {
    if (sample < weight) return kind;
    sample -= weight;
  }
  return 'crash';
};

interface FaultOptions {
  readonly nodes: readonly string[];
  readonly severity: Severity;
}

const generateFault = (
  rng: Random,
  { nodes, severity }: FaultOptions,
): BasicFault & { forMs: number } => {
  const kind = sampleKind(rng, severity.weights);
  const node = rng.pick(nodes);
  // Square the random value, so that most faults are short and a few are long.
  const forMs = severity.forMsMax * rng.next() ** 2;
  switch (kind) {
    case 'crash': {
      const lost = rng.chance(0.5) ? 1_000 : rng.below(3);
      return { kind, node, silent: rng.chance(0.3), lost, forMs };
    }
    case 'wipe':
    case 'leave':
      return { kind, node, forMs };
    case 'stall':
    case 'suspend':
      return { kind, node, forMs: severity.stallMsMax * rng.next() ** 2 };
    case 'slowDisk':
      return { kind, node, times: Math.ceil(rng.between(2, severity.slownessMax)), forMs };
    case 'drift': {
      const ppm = Math.round(rng.between(-severity.driftPpmMax, severity.driftPpmMax));
      return { kind, node, ppm, forMs };
    }
    case 'cut':
      return { kind, ways: generateCuts(rng, nodes), forMs };
    case 'partition':
      return { kind, sides: generateSides(rng, nodes), forMs };
    case 'weather':
      return { kind, weather: generateNetworkFaults(rng, severity), forMs };
  }
};

/**
 * Generates link failures. A failure affects one direction of a link, both directions, all outgoing
 * links of one node, or all of its incoming links.
 */
export const generateCuts = (rng: Random, nodes: readonly string[]): [string, string][] => {
  const [first = '', ...others] = rng.shuffle(nodes);
  const [second = first] = others;
  switch (rng.below(4)) {
    case 0:
      return [[first, second]];
    case 1:
      return [
        [first, second],
        [second, first],
      ];
    case 2:
      return others.map((to) => [first, to]);
    default:
      return others.map((from) => [from, first]);
  }
};

/** Generates the sides of a partition: two or three sides of any size, or one isolated node. */
const generateSides = (rng: Random, nodes: readonly string[]): string[][] => {
  const shuffled = rng.shuffle(nodes);
  if (rng.chance(0.25)) return [shuffled.slice(0, 1), shuffled.slice(1).sort()];
  const count = rng.chance(0.75) ? 2 : 3;
  const sides: string[][] = Array.from({ length: count }, () => []);
  for (const node of shuffled) sides[rng.below(count)]?.push(node);
  return sides.filter((side) => side.length > 0).map((side) => side.sort());
};

const generateNetworkFaults = (
  rng: Random,
  { lossRatioMax, latencyMsMax }: Severity,
): Partial<NetworkConditions> => {
  const sampleOrZero = (max: number) =>
    rng.chance(0.5) ? Math.round(rng.between(0, max) * 100) / 100 : 0;
  const latencyMs = sampleOrZero(latencyMsMax);
  return {
    lossRatio: sampleOrZero(lossRatioMax),
    duplicationRatio: sampleOrZero(0.3),
    reorderRatio: sampleOrZero(0.3),
    reorderMs: 20 + sampleOrZero(500),
    latencyMsMin: 0.2,
    latencyMsMax: 1 + latencyMs,
  };
};
