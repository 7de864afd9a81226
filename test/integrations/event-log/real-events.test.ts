/**
 * The measures of 246,413 real events of three cabinets are, row by row, those that Oregon DOT's
 * `atspm` package computed from them. The events are not part of the repository.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';
import { beforeAll, describe, expect, test } from 'vitest';
import { eventsInOrder } from '../../../integrations/event-log/files/events-in-order.ts';
import { survey } from '../../../integrations/event-log/files/survey.ts';
import { MEASURES } from '../../../integrations/event-log/measures/all-measures.ts';
import { countEvents } from '../../../integrations/event-log/measures/count-events.ts';
import type { Row } from '../../../integrations/event-log/measures/measure.ts';
import { ROOT } from '../../source-text.ts';

const folder = join(ROOT, '../shared/field/hires');
const isThere = existsSync(folder);
if (!isThere) {
  console.warn(`left out: measures of real events (there is no ${folder})`);
}

const read = async (name: string): Promise<Record<string, unknown>[]> =>
  parquetReadObjects({ file: await asyncBufferFromFile(join(folder, name)), compressors });

/** Floats have 32 bits in the expected files. */
const textOf = (row: Readonly<Record<string, unknown>>): string => {
  const plain = (value: unknown) => {
    if (value instanceof Date) return value.toISOString();
    return typeof value === 'number' ? Math.fround(value) : value;
  };
  const columns = Object.keys(row).sort();
  return columns.map((column) => `${column} ${plain(row[column])}`).join(', ');
};

describe.skipIf(!isThere)('of real events', () => {
  const rows = new Map<string, Row[]>(MEASURES.map(({ name }) => [name, []]));
  beforeAll(async () => {
    const log = await survey(join(folder, 'hires_test_data.parquet'), { note: () => {} });
    const config = await read('configs_test_data.parquet');
    const detectors = config.map(({ DeviceId, Phase, Function: purpose, Parameter }) => ({
      device: String(DeviceId),
      phase: Number(Phase),
      purpose: String(purpose),
      channel: Number(Parameter),
    }));
    const count = countEvents({
      measures: MEASURES,
      detectors,
      to: log.to,
      binMs: 15 * 60_000,
      give: ({ name }, row) => void rows.get(name)?.push(row),
    });
    for await (const events of eventsInOrder([log])) events.forEach(count.add);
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
  ])('%s is as expected', async (name) => {
    const expected = await read(`expected/${name}.parquet`);
    expect((rows.get(name) ?? []).map(textOf).sort()).toEqual(expected.map(textOf).sort());
  });
});
