/**
 * Converts `DetectType` and `DetectPhase` into the detector assignments of the lanes. A lane whose
 * detectors call and extend its own phase gets none. Greenwave has one loop at the stop line and one
 * advance loop for each lane, and each does whatever any of the detectors that it stands for does.
 */
import type { DetectorAssignment, Lane } from '../../../protocol/district/lane.ts';
import { formatList } from '../../../protocol/list-text.ts';
import type { Warn } from '../utdf/cells.ts';
import {
  type AssignedDetector,
  isAdvanceDetector,
  readAssignedDetectors,
} from '../utdf/lane-detectors.ts';
import type { Tables } from '../utdf/tables.ts';
import type { SignalisedLane } from './lanes.ts';
import { type PhasedGroup, timingPhasesOf } from './signal-groups.ts';

type Detection = Pick<Lane, 'stopLineDetector' | 'advanceDetector'>;

interface Signal {
  readonly tables: Tables;
  readonly lanes: readonly SignalisedLane[];
  readonly lamps: readonly PhasedGroup[];
}

/** Returns the lanes with their assignments, and remarks about the groups that these leave unserved. */
export const assignDetectors = (signal: Signal, warn: Warn) => {
  const assigned = signal.lanes.map(({ lane, movements, column }) => {
    const own = signal.lamps.filter((one) => one.movements.some((m) => movements.includes(m)));
    const detectors = (column && readAssignedDetectors(signal.tables, column, warn)) ?? [];
    const ids = own.map(idOf);
    const others = findOtherGroups(signal, own, detectors[0]?.phases);
    const assign = (row: readonly AssignedDetector[]): DetectorAssignment => ({
      calls: row.some((one) => one.calls) ? (others ?? ids) : [],
      extends: row.some((one) => one.extends) ? (others ?? ids) : [],
    });
    const isUsual = (row: readonly AssignedDetector[]) =>
      row.length === 0 ||
      (!others && row.some((one) => one.calls) && row.some((one) => one.extends));
    const stopLine = detectors.filter((one) => !isAdvanceDetector(one));
    const advance = detectors.filter(isAdvanceDetector);
    const detection: Detection = {
      ...(!isUsual(stopLine) && { stopLineDetector: assign(stopLine) }),
      ...(!isUsual(advance) && { advanceDetector: assign(advance) }),
    };
    const effect = detectors.length > 0 ? assign(detectors) : { calls: ids, extends: ids };
    return { lane: { ...lane, ...detection }, ...effect };
  });
  return {
    lanes: assigned.map(({ lane }) => lane),
    remarks: describeUnserved(signal.lamps, assigned),
  };
};

const idOf = ({ group }: PhasedGroup): string => group.id;

/** Returns the signal groups of a lane's detector phases, or undefined if these are the lane's own. */
const findOtherGroups = (
  { lamps }: Signal,
  own: readonly PhasedGroup[],
  phases: readonly number[] | undefined,
): string[] | undefined => {
  if (!phases) return undefined;
  const served = own.flatMap((one) => [...one.protectedBy, ...one.permittedBy]);
  const isOwn =
    phases.every((phase) => served.includes(phase)) &&
    own.some((one) => timingPhasesOf(one).some((phase) => phases.includes(phase)));
  if (isOwn) return undefined;
  const groups = phases.flatMap((phase) => {
    const timed = lamps.filter(
      (one) => one.group.kind === 'vehicle' && timingPhasesOf(one).includes(phase),
    );
    // An overlap would also call and extend its other phases.
    const exact = timed.filter((one) => timingPhasesOf(one).length === 1);
    return exact.length > 0 ? exact : timed;
  });
  return [...new Set(groups.map(idOf))];
};

/** Such settings are often left over from an earlier phasing, so the engineer should see them. */
const describeUnserved = (
  lamps: readonly PhasedGroup[],
  lanes: readonly DetectorAssignment[],
): string[] => {
  const listWithout = (field: keyof DetectorAssignment, candidates: readonly PhasedGroup[]) => {
    const phases = lamps
      .filter((one) => lanes.some((lane) => lane[field].includes(idOf(one))))
      .flatMap(timingPhasesOf);
    return candidates.filter((one) => !timingPhasesOf(one).some((n) => phases.includes(n)));
  };
  const vehicles = lamps.filter(({ movements }) => movements.length > 0);
  const uncalled = listWithout(
    'calls',
    vehicles.filter(({ group }) => group.skipWithoutCall),
  );
  const unextended = listWithout(
    'extends',
    vehicles.filter((one) => one.group.recall !== 'maximum' && !uncalled.includes(one)),
  );
  const format = (some: readonly PhasedGroup[]) => formatList(some.map(idOf));
  return [
    uncalled.length > 0 &&
      `no detector calls ${format(uncalled)}, so actuated control leaves that traffic waiting for two minutes or for a permissive green; check DetectPhase and DetectType`,
    unextended.length > 0 &&
      `no detector extends ${format(unextended)}, so an actuated green ends at its minimum; check DetectType and DetectPhase`,
  ].filter((remark) => remark !== false);
};
