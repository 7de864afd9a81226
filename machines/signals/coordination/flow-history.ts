/**
 * Keeps half an hour of each intersection's traffic reports, and derives the flows to plan for. A
 * plan for the last five minutes alone would chase bursts that are over by the time it runs.
 */
import type { Flow } from '../intersection-model/lane-groups.ts';

type GroupFlows = readonly (Flow & { readonly group: string })[];

/** The flows that an intersection reported, and the time of the report. */
export interface TrafficReport {
  readonly flows: GroupFlows;
  readonly atMs: number;
  /** Earlier reports, one for every five minutes, and the time of the last of them. */
  readonly history?: { readonly samples: readonly GroupFlows[]; readonly sampledMs: number };
}

/** A signal group's mean flow, with the variation of its green utilisation. */
export interface DesignFlow extends Flow {
  readonly latestUsed?: number;
  /** The green utilisation to expect in a quiet and in a busy period. */
  readonly quietUsed?: number;
  readonly busyUsed?: number;
}

/** Matches the period over which a node averages green utilisation. */
const SAMPLE_INTERVAL_MS = 300_000;
const SAMPLES_MAX = 5;
const WELL_MEASURED_SAMPLES = 4;
/** After a gap of this length, earlier reports no longer describe the traffic. */
export const REPORT_AGE_MAX_MS = 600_000;
/** The variation that a single sample does not show, as a share of it. It falls with more samples. */
const UNSEEN_VARIATION = 0.4;

/** Returns the new report with the history of the previous one. */
export const addReport = (
  previous: TrafficReport | undefined,
  { flows, atMs }: TrafficReport,
): TrafficReport => {
  if (!previous?.history || atMs - previous.atMs > REPORT_AGE_MAX_MS) {
    return { flows, atMs, history: { samples: [], sampledMs: atMs } };
  }
  if (previous.atMs - previous.history.sampledMs < SAMPLE_INTERVAL_MS) {
    return { flows, atMs, history: previous.history };
  }
  const samples = [...previous.history.samples, previous.flows].slice(-SAMPLES_MAX);
  return { flows, atMs, history: { samples, sampledMs: previous.atMs } };
};

/** Returns the mean and the range of each signal group's reports. */
export const computeDesignFlows = ({
  flows,
  atMs,
  history,
}: TrafficReport): Map<string, DesignFlow> => {
  const { samples = [], sampledMs = atMs } = history ?? {};
  // The latest report overlaps the last sample, and counts only for the time since then.
  const periods = Math.max(1, samples.length + (atMs - sampledMs) / SAMPLE_INTERVAL_MS);
  const margin = 1 + UNSEEN_VARIATION / periods;
  return new Map(
    flows.map((latest) => {
      const earlier = samples.flatMap((one) => one.filter(({ group }) => group === latest.group));
      const all = [...earlier, latest];
      const meanOf = (field: keyof Flow) =>
        all.reduce((sum, flow) => sum + flow[field], 0) / all.length;
      const used = all.map((flow) => flow.used);
      const flow = {
        perHour: meanOf('perHour'),
        used: meanOf('used'),
        latestUsed: latest.used,
        quietUsed: Math.min(...used) / margin,
        busyUsed: Math.max(...used) * margin,
      };
      return [latest.group, flow];
    }),
  );
};

/** True if the reports cover twenty minutes, so that a quiet approach is not merely in a lull. */
export const isWellMeasured = ({ history }: TrafficReport): boolean =>
  (history?.samples.length ?? 0) >= WELL_MEASURED_SAMPLES;
