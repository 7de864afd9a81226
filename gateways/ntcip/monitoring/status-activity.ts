/** Converts a controller's status into the fields of an `activity` journal line. */

import { FORCE_OFF, GAP_OUT, MAX_OUT } from '../../../formats/event-log/event-codes.ts';
import type { CabinetEvent } from '../../../formats/event-log/recording/cabinet-event.ts';
import {
  type ActivityRecord,
  createChangeFilter,
  type DetectionState,
  type ListedCall,
} from '../../../protocol/district/journal/activity-lines.ts';
import { PREEMPT_STATE } from '../controller/objects.ts';
import { formatDetectorName, type PhaseMap } from '../controller/phase-map.ts';
import type { Status } from '../controller/status.ts';

export type ControllerActivity = Omit<ActivityRecord, 'intersection'>;

/** The longest time between two lines. The web UI's clock advances only with the journal. */
const SILENCE_MS_MAX = 1_000;

const REASONS = new Map([
  [GAP_OUT, 'gapOut'],
  [MAX_OUT, 'maxOut'],
  [FORCE_OFF, 'forceOff'],
] as const);

/** Returns a function that takes each status with its log events, and reports the changes. */
export const createActivityReporter = (
  map: PhaseMap,
  report: (activity: ControllerActivity) => void,
): ((status: Status, events: readonly CabinetEvent[]) => void) => {
  const selectChanges = createChangeFilter();
  let reportedMs = Number.NEGATIVE_INFINITY;
  return (status, events) => {
    const terminations = [...REASONS].flatMap(([code, reason]) =>
      events
        .filter((event) => event.code === code)
        .flatMap(({ parameter }) => findGroups(map, 'vehicle', parameter))
        .map((group) => ({ group, reason })),
    );
    const changes = {
      ...selectChanges(readDetection(map, status)),
      ...(terminations.length > 0 && { terminations }),
    };
    if (Object.keys(changes).length === 0 && status.atMs - reportedMs < SILENCE_MS_MAX) return;
    reportedMs = status.atMs;
    report(changes);
  };
};

const findGroups = ({ groups }: PhaseMap, kind: 'vehicle' | 'pedestrian', phase: number) =>
  groups
    .filter((group) => group.phase === phase && group.isPedestrian === (kind === 'pedestrian'))
    .map(({ id }) => id);

const readDetection = (map: PhaseMap, status: Status): DetectionState => {
  const listCalls = (kind: 'vehicle' | 'pedestrian', phases: readonly number[]): ListedCall[] =>
    phases.flatMap((phase) => findGroups(map, kind, phase)).map((group) => ({ kind, group }));
  const isPreempted = status.preemptStates.some(
    (state) => state !== undefined && state !== PREEMPT_STATE.notActive,
  );
  return {
    detectors: map.detectors.map(({ number, phase }) => ({
      id: formatDetectorName(number),
      kind: 'loop',
      groups: findGroups(map, 'vehicle', phase),
    })),
    occupied: status.detectors.map(formatDetectorName),
    calls: [
      ...listCalls('vehicle', status.vehicleCalls),
      ...listCalls('pedestrian', status.pedCalls),
      ...(isPreempted ? [{ kind: 'preemption' } as const] : []),
    ],
  };
};
