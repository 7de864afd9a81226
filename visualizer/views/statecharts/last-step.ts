/**
 * Reconstructs a machine's last transition from the journal: its time, its source and target
 * states, and the preceding event.
 */

import type { JournalLine } from '../../../protocol/journal/journal.ts';
import type { DistrictView } from '../../model/district-view.ts';
import type { History } from '../../model/history.ts';
import { takenBetween } from './activity.ts';
import { type Chart, type ChartTransition, eventsOf } from './chart.ts';

export interface LastStep {
  readonly atMs: number;
  readonly from: unknown;
  readonly to: unknown;
  readonly taken: readonly ChartTransition[];
}

/** The fields of `PlaybackFrame` that are needed to reconstruct the last transition. */
interface Looked {
  readonly district: DistrictView;
  readonly history: History;
}

/** Maximum time between an event and a transition for the event to count as its cause. */
const CAUSE_MS = 2;

export const lastStepOf = (
  chart: Chart,
  node: string,
  { district, history }: Looked,
): LastStep | undefined => {
  const known = district.nodes.get(node);
  const to = known?.machines[chart.name];
  const step = known?.steps[chart.name];
  if (to === undefined || step === undefined) return undefined;
  const { atMs, from } = step;
  const lines = history.between(atMs - CAUSE_MS, atMs);
  const taken = takenBetween(chart, from, to, causeIn(lines, chart, node));
  return { atMs, from, to, taken };
};

/** Returns the type of the last event before the transition that the machine handles. */
export const causeIn = (
  lines: readonly JournalLine[],
  chart: Chart,
  node: string,
): string | undefined => {
  const own = lines.filter((line) => 'node' in line && line.node === node);
  const step = own.findLastIndex((line) => line.kind === 'state' && line.machine === chart.name);
  const hears = new Set(eventsOf(chart));
  return own
    .slice(0, Math.max(0, step))
    .map(eventIn)
    .findLast((type) => type !== undefined && hears.has(type));
};

const eventIn = (line: JournalLine): string | undefined => {
  if (line.kind === 'heard') return line.type;
  return line.kind === 'fact' ? line.event.type : undefined;
};
