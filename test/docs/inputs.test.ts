/** Checks the examples of docs/connect/inputs.md. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readWiring } from '../../gateways/inputs/wiring/read-wiring.ts';
import { sensorFrameSchema } from '../../protocol/cabinet/sensor-readings.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { readDistrict, shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { temporaryFolder } from '../cabinet/quick-district.ts';
import { blocksOf } from './blocks.ts';

const [wiringJson = '', frameJson = ''] = blocksOf('docs/connect/inputs.md', 'json');

test('the documented wiring table is valid', () => {
  const file = join(temporaryFolder(), 'wiring.json');
  writeFileSync(file, wiringJson);
  expect(readWiring(file, readDistrict(shippedDistrict).intersections).channels).toHaveLength(5);
});

test('the documented sensor frame is valid', () => {
  const frame: unknown = JSON.parse(frameJson);
  expect(schemaCheck(sensorFrameSchema).errors(frame)).toEqual([]);
});
