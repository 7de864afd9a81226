/**
 * Generates a fault schedule from a seed. Faults include message loss, duplication, reordering and
 * latency; link cuts and arbitrary partitions; crashes with or without loss of the last writes;
 * lost disks, graceful stops, stalls, host suspensions, slow disks and clock drift.
 */
import type { Faults as Weather } from '../../transport/memory.ts';
import { type Random, random } from '../district/random.ts';
import type { Fault, FaultAction } from './faults.ts';

/** Long enough for each side of the partition to bootstrap a cluster and elect a leader. */
const INITIAL_PARTITION_MS = 12_000;

export const faultLevels = ['none', 'light', 'heavy'] as const;
/**
 * The intensity of fault injection in `simulate`:
 * - `none`: no faults.
 * - `light`: one fault every 20 s on average, without lost disks or host suspensions.
 * - `heavy`: one fault every 4 s on average, of any kind and with longer durations.
 */
export type FaultLevel = (typeof faultLevels)[number];

type Kind = FaultAction['kind'];

interface Severity {
  /** The mean time between faults. */
  readonly everyMs: number;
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
  everyMs: 20_000,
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
  everyMs: 4_000,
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

/** Returns the bounds of the clock errors for a fault level. */
export const clockErrorsAt = (level: FaultLevel) =>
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
export const drawSchedule = ({ seed, nodes, level, untilMs }: ScheduleOptions): Fault[] => {
  if (level === 'none') return [];
  const severity = severities[level];
  const draw = random(seed, 'faults');
  const faults: Fault[] = [];
  // In 30 % of the runs, faults can already occur during cluster bootstrap.
  let atMs = draw.chance(0.3) ? 0 : 8_000;
  for (;;) {
    // The intervals are exponentially distributed, which produces both bursts of faults and quiet
    // periods.
    atMs += -Math.log(1 - draw.next()) * severity.everyMs;
    if (atMs >= untilMs) return faults;
    const fault = drawFault(draw, { nodes, severity });
    const forMs = Math.min(Math.round(fault.forMs), untilMs - Math.round(atMs));
    faults.push({ ...fault, atMs: Math.round(atMs), forMs });
  }
};

/** Generates a partition at startup, so that several clusters bootstrap independently. */
export const initialPartition = ({
  seed,
  nodes,
  untilMs,
}: Omit<ScheduleOptions, 'level'>): Fault => ({
  kind: 'partition',
  sides: drawSides(random(seed, 'founding'), nodes),
  atMs: 0,
  forMs: Math.min(INITIAL_PARTITION_MS, untilMs),
});

const drawKind = (draw: Random, weights: Severity['weights']): Kind => {
  const kinds = Object.entries(weights) as [Kind, number][];
  let ticket = draw.below(kinds.reduce((sum, [, weight]) => sum + weight, 0));
  for (const [kind, weight] of kinds) {
    if (ticket < weight) return kind;
    ticket -= weight;
  }
  return 'crash';
};

interface FaultOptions {
  readonly nodes: readonly string[];
  readonly severity: Severity;
}

const drawFault = (
  draw: Random,
  { nodes, severity }: FaultOptions,
): FaultAction & { forMs: number } => {
  const kind = drawKind(draw, severity.weights);
  const node = draw.pick(nodes);
  // Squaring makes most faults short and a few long.
  const forMs = severity.forMsMax * draw.next() ** 2;
  switch (kind) {
    case 'crash': {
      const lost = draw.chance(0.5) ? 1_000 : draw.below(3);
      return { kind, node, silent: draw.chance(0.3), lost, forMs };
    }
    case 'wipe':
    case 'leave':
      return { kind, node, forMs };
    case 'stall':
    case 'suspend':
      return { kind, node, forMs: severity.stallMsMax * draw.next() ** 2 };
    case 'slowDisk':
      return { kind, node, times: Math.ceil(draw.between(2, severity.slownessMax)), forMs };
    case 'drift': {
      const ppm = Math.round(draw.between(-severity.driftPpmMax, severity.driftPpmMax));
      return { kind, node, ppm, forMs };
    }
    case 'cut':
      return { kind, ways: drawCuts(draw, nodes), forMs };
    case 'partition':
      return { kind, sides: drawSides(draw, nodes), forMs };
    case 'weather':
      return { kind, weather: drawNetworkFaults(draw, severity), forMs };
  }
};

/**
 * Generates link cuts: one direction of a link, both directions, or all outgoing or all incoming
 * links of one node.
 */
const drawCuts = (draw: Random, nodes: readonly string[]): [string, string][] => {
  const [one = '', ...others] = draw.shuffle(nodes);
  const [other = one] = others;
  switch (draw.below(4)) {
    case 0:
      return [[one, other]];
    case 1:
      return [
        [one, other],
        [other, one],
      ];
    case 2:
      return others.map((to) => [one, to]);
    default:
      return others.map((from) => [from, one]);
  }
};

/** Generates the sides of a partition: two or three sides of any size, or one isolated node. */
const drawSides = (draw: Random, nodes: readonly string[]): string[][] => {
  const mixed = draw.shuffle(nodes);
  if (draw.chance(0.25)) return [mixed.slice(0, 1), mixed.slice(1).sort()];
  const count = draw.chance(0.75) ? 2 : 3;
  const sides: string[][] = Array.from({ length: count }, () => []);
  for (const node of mixed) sides[draw.below(count)]?.push(node);
  return sides.filter((side) => side.length > 0).map((side) => side.sort());
};

const drawNetworkFaults = (
  draw: Random,
  { lossRatioMax, latencyMsMax }: Severity,
): Partial<Weather> => {
  const some = (most: number) =>
    draw.chance(0.5) ? Math.round(draw.between(0, most) * 100) / 100 : 0;
  const latencyMs = some(latencyMsMax);
  return {
    lossRatio: some(lossRatioMax),
    duplicationRatio: some(0.3),
    reorderRatio: some(0.3),
    reorderMs: 20 + some(500),
    latencyMsMin: 0.2,
    latencyMsMax: 1 + latencyMs,
  };
};
