/** Pairs Greenwave's new runs with those that the previous release published, seed by seed. */
import { spawnSync } from 'node:child_process';
import { basename, dirname } from 'node:path';
import { pluralise } from '../../../runtime/pluralise.ts';
import { computeMean, estimateChangePercent } from '../../../studies/comparison/statistics.ts';
import { PREVIOUS_RELEASE } from '../../releases/previous-release.ts';
import { formatChangePercent } from '../markdown.ts';
import { type Comparison, countJams, estimateChange, rises, valuesOf } from './comparison.ts';
import { RESULTS_FILE, type Row, roundRows } from './results.ts';
import { SIMULATED_TABLES, type Table } from './table-list.ts';

const COMPARED_TABLES = ['streets-zones', 'networks', 'maps'] as const;

/** Reads from Git, because a measurement overwrites the file. A shallow clone gives no rows. */
export const readReleasedRows = (): readonly Row[] => {
  const args = ['show', `${PREVIOUS_RELEASE.commit}:./${basename(RESULTS_FILE)}`];
  const { status, stdout } = spawnSync('git', args, {
    cwd: dirname(RESULTS_FILE),
    encoding: 'utf8',
  });
  return status === 0 ? JSON.parse(stdout).rows : [];
};

/** Returns a line for each kind of network. It needs the same control and seeds on both sides. */
export const compareWithRelease = (released: readonly Row[], rows: readonly Row[]): string[] => {
  const rounded = roundRows(rows);
  const pairs = COMPARED_TABLES.flatMap((table) => {
    const { networks }: Table = SIMULATED_TABLES[table];
    return networks.flatMap((network) => {
      const isOwn = (row: Row) => row.table === table && row.network === network.name;
      const after = rounded.findLast(isOwn);
      const before = released.find((row) => isOwn(row) && row.control === after?.control);
      return before && after && delaysOf(before).length === delaysOf(after).length
        ? { network, before, after }
        : [];
    });
  });
  return [...Map.groupBy(pairs, ({ network }) => network.kind)].map(
    ([kind, own]) =>
      `${pluralise(own.length, kind)} against ${PREVIOUS_RELEASE.version}: ${summarise(own)}`,
  );
};

const delaysOf = (row: Row) => valuesOf(row, 'delayS');

/** Returns the mean delay of all networks for each seed. */
const averageBySeed = (rows: readonly Row[]): number[] => {
  const delays = rows.map(delaysOf);
  return (delays[0] ?? []).map((_, k) => computeMean(delays.flatMap((own) => own[k] ?? [])));
};

const summarise = (pairs: readonly Comparison[]): string => {
  const beforeS = averageBySeed(pairs.map(({ before }) => before));
  const afterS = averageBySeed(pairs.map(({ after }) => after));
  const means = [beforeS, afterS].map((side) => computeMean(side).toFixed(1)).join(' → ');
  const worse = pairs
    .filter((one) => rises(one, 'delayS'))
    .map((one) => `${one.network.name} (${formatChangePercent(estimateChange(one, 'delayS'))})`);
  const jamming = pairs
    .filter(({ before, after }) => countJams(after) > countJams(before))
    .map(
      ({ network, before, after }) =>
        `${network.name} (${countJams(before)} → ${countJams(after)})`,
    );
  return [
    `mean delay ${means} s (${formatChangePercent(estimateChangePercent(beforeS, afterS))})`,
    `significantly worse: ${worse.join(', ') || 'none'}`,
    `more runs jam: ${jamming.join(', ') || 'none'}`,
  ].join('; ');
};
