/**
 * Converts event logs, from a file of any vendor or from a cabinet, into a journal of lamp states.
 * Arrivals, terminations and outages are returned alongside the journal.
 */

import { DETECTOR_ON } from '../../../formats/event-log/event-codes.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { GreenEnd } from '../measures/green-ends.ts';
import { listOutages, type Outage } from './log-outages.ts';
import { createActivityReader, REASONS } from './logged-activity.ts';
import { convertLamps } from './logged-lamps.ts';
import { createGroupLookup, type LoggedSignal } from './logged-signal.ts';

/** Event log data for one signal group, in chronological order. */
export interface LoggedPhase {
  /** Times at which the signal group's detectors registered vehicle arrivals. */
  readonly arrivals: readonly number[];
  /** The reason why each green of the signal group ended, such as gap-out or max-out. */
  readonly ends: readonly GreenEnd[];
}

export interface ConvertedLog {
  readonly signal: LoggedSignal;
  readonly lines: readonly JournalLine[];
  readonly phases: ReadonlyMap<string, LoggedPhase>;
  readonly outages: readonly Outage[];
  /** Returns the detector, call and termination events as `activity` lines. */
  readonly readActivity: (range: TimeRange) => JournalLine[];
}

/** The converted logs, by intersection. */
export type ConvertedLogs = ReadonlyMap<string, ConvertedLog>;

export const convertLog = (signal: LoggedSignal): ConvertedLog => {
  const outages = listOutages(signal);
  let read: ConvertedLog['readActivity'] | undefined;
  return {
    signal,
    outages,
    lines: convertLamps(signal, outages),
    phases: collectPhases(signal),
    readActivity: (range) => {
      read ??= createActivityReader(signal, outages);
      return read(range);
    },
  };
};

export const mergeLines = (logs: Iterable<Pick<ConvertedLog, 'lines'>>): JournalLine[] =>
  [...logs].flatMap(({ lines }) => lines).sort((one, other) => one.t - other.t);

const collectPhases = (signal: LoggedSignal): ConvertedLog['phases'] => {
  const groupsOf = createGroupLookup(signal, 'vehicle');
  const advances = Map.groupBy(
    signal.detectors.filter(({ purpose }) => purpose === 'Advance'),
    ({ channel }) => channel,
  );
  const phases = new Map<string, { arrivals: number[]; ends: GreenEnd[] }>();
  const phasesOf = (phase: number) =>
    groupsOf(phase).map((id) => phases.getOrInsertComputed(id, () => ({ arrivals: [], ends: [] })));
  for (const { at, code, parameter } of signal.events) {
    const reason = REASONS.get(code);
    if (reason) for (const { ends } of phasesOf(parameter)) ends.push({ atMs: at, reason });
    if (code !== DETECTOR_ON) continue;
    for (const { phase } of advances.get(parameter) ?? [])
      for (const { arrivals } of phasesOf(phase)) arrivals.push(at);
  }
  return phases;
};
