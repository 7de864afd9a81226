/**
 * Compares the measures of 246,413 real events from three controllers, row by row, with the output
 * of Oregon DOT's `atspm` package. The events are not part of the repository.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';
import { beforeAll, describe, expect, test } from 'vitest';
import { mergeLogs } from '../../../formats/event-log/files/events-in-order.ts';
import { scanLog } from '../../../formats/event-log/files/log-scan.ts';
import { MEASURES } from '../../../studies/measures/all-measures.ts';
import { createEventAggregator } from '../../../studies/measures/count-events.ts';
import type { Row } from '../../../studies/measures/measure.ts';
import { externalData } from '../../external-data.ts';

const folder = externalData('field/hires');
const hasFieldData = existsSync(folder);
if (!hasFieldData) {
  console.warn(`skipped the measures of real events: ${folder} does not exist`);
}

const read = async (name: string): Promise<Record<string, unknown>[]> =>
  parquetReadObjects({ file: await asyncBufferFromFile(join(folder, name)), compressors });

/** Formats a row for comparison. Numbers are rounded to 32-bit floats, as in the expected files. */
const textOf = (row: Readonly<Record<string, unknown>>): string => {
  const plain = (value: unknown) => {
    if (value instanceof Date) return value.toISOString();
    return typeof value === 'number' ? Math.fround(value) : value;
  };
  const columns = Object.keys(row).sort();
  return columns.map((column) => `${column} ${plain(row[column])}`).join(', ');
};

describe.skipIf(!hasFieldData)('measures of real events', () => {
  const rows = new Map<string, Row[]>(MEASURES.map(({ name }) => [name, []]));
  beforeAll(async () => {
    const log = await scanLog(join(folder, 'hires_test_data.parquet'), { note: () => {} });
    const config = await read('configs_test_data.parquet');
    const detectors = config.map(({ DeviceId, Phase, Function: purpose, Parameter }) => ({
      device: String(DeviceId),
      phase: Number(Phase),
      purpose: String(purpose),
      channel: Number(Parameter),
    }));
    const count = createEventAggregator({
      measures: MEASURES,
      detectors,
      to: log.to,
      binMs: 15 * 60_000,
      // The parameter with which atspm's tests computed the expected rows.
      yellowRedLatencyMs: 1_500,
      onRow: ({ name }, row) => void rows.get(name)?.push(row),
    });
    for await (const events of mergeLogs([log])) events.forEach(count.add);
    count.end();
  });

  test.each([
    'has_data',
    'actuations',
    'arrival_on_green',
    'splits',
    'terminations',
    'yellow_red',
    'coordination',
    'timeline',
  ])('%s matches the output of atspm', async (name) => {
    const expected = await read(`expected/${name}.parquet`);
    expect((rows.get(name) ?? []).map(textOf).sort()).toEqual(expected.map(textOf).sort());
  });
});
