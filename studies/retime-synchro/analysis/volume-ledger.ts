/**
 * Accounts for every vehicle of the chosen signals: it is in an analysed lane group, or it is listed
 * as left out, with a reason. The volumes are read from the tables again, and no figure is derived
 * as the remainder of the others, so a vehicle that the analysis loses fails an assertion.
 */

import type { SynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { readControllerNodes } from '../../../formats/synchro/utdf/controller-reader.ts';
import type { LaneColumn } from '../../../formats/synchro/utdf/lane-column.ts';
import { readLaneColumns } from '../../../formats/synchro/utdf/lanes.ts';
import { isUnsignalised } from '../../../machines/signals/timing-search/model/capacity-profiles.ts';
import { groupsOf } from '../../../machines/signals/timing-search/model/network.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { assert } from '../../../protocol/assert.ts';
import { type SynchroGroup, sumVolumes, wholeVolumeOf } from './lane-groups.ts';
import type { SynchroSignal } from './network.ts';

export type LeftOutReason =
  'free' | 'no-phase' | 'no-lane' | 'no-movement' | 'no-counts' | 'skipped';

export interface LeftOutVolume {
  readonly signal: string;
  readonly node: string;
  /** The column of the Synchro file, such as `NBR`. */
  readonly movement: string;
  readonly volumeVph: number;
  readonly reason: LeftOutReason;
}

/** Hourly volumes in whole vehicles, with growth and without the peak hour factor. */
export interface VolumeLedger {
  readonly readVph: number;
  readonly analysedVph: number;
  readonly leftOutVph: number;
  readonly leftOut: readonly LeftOutVolume[];
}

type Omission = Pick<LeftOutVolume, 'volumeVph' | 'reason'> & {
  readonly column: Pick<LaneColumn, 'node' | 'key'>;
};

/** `analysed` has the lane groups that the results show for each signal. */
export const balanceVolumes = (
  { tables, ids, unmatchedCounts = [] }: SynchroInput,
  analysed: ReadonlyMap<SynchroSignal, readonly SynchroGroup[]>,
): VolumeLedger => {
  const signals = new Map([...analysed.keys()].map((signal) => [signal.controller.id, signal]));
  // A placeholder is skipped whatever its cells hold.
  const lenient = { ...tables, onDefect: () => {} };
  const accounts = ids.map((id) => {
    const signal = signals.get(id);
    const nodes = signal?.controller.nodes ?? readControllerNodes(lenient, id, () => {});
    const columns = nodes.flatMap((node) => readLaneColumns(lenient, node));
    const unmatched = unmatchedCounts.filter(({ node }) => nodes.includes(node));
    const omissions = [
      ...(signal ? listOmissions(signal) : omitAll(columns, 'skipped')),
      ...unmatched.map(
        (column): Omission => ({ column, volumeVph: column.volumeVph, reason: 'no-movement' }),
      ),
    ];
    const leftOut = omissions
      .filter(({ volumeVph }) => volumeVph > 0)
      .map(({ column: { node, key }, ...rest }) => ({
        signal: id,
        node,
        movement: key.toUpperCase(),
        ...rest,
      }));
    const readVph = sumOf(columns.map(wholeVolumeOf)) + sumVolumes(unmatched);
    const groups = (signal && analysed.get(signal)) ?? [];
    const analysedVph = sumVolumes(groups.flatMap(({ streams }) => streams));
    assert(readVph === analysedVph + sumVolumes(leftOut), `the volumes of signal ${id} balance`);
    return { readVph, analysedVph, leftOut };
  });
  const leftOut = accounts.flatMap((account) => account.leftOut);
  return {
    readVph: sumOf(accounts.map(({ readVph }) => readVph)),
    analysedVph: sumOf(accounts.map(({ analysedVph }) => analysedVph)),
    leftOutVph: sumVolumes(leftOut),
    leftOut,
  };
};

const omitAll = (columns: readonly LaneColumn[], reason: LeftOutReason): Omission[] =>
  columns.map((column) => ({ column, volumeVph: wholeVolumeOf(column), reason }));

const listOmissions = (signal: SynchroSignal): Omission[] => {
  const { columns, approaches, timing, missingCounts } = signal;
  if (missingCounts) return omitAll(columns, 'no-counts');
  const laneless = columns.filter(
    ({ node, heading }) => !approaches.some((one) => one.node === node && one.heading === heading),
  );
  const unsignalised = groupsOf(signal).filter((group) => isUnsignalised(group, timing));
  return [
    ...omitAll(laneless, 'no-lane'),
    ...unsignalised.flatMap(({ column: host, streams }) =>
      streams.map(
        ({ column, volumeVph }): Omission => ({
          column,
          volumeVph,
          reason: host.isFree ? 'free' : 'no-phase',
        }),
      ),
    ),
  ];
};
