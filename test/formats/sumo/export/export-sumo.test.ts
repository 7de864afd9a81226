/** `greenwave export` reports which file is invalid, and why. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { exportSumo } from '../../../../formats/sumo/export/export-sumo.ts';
import { readDistrict, shippedDistrict } from '../../../../runtime/district/files/district-file.ts';

const path = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const district = readDistrict(shippedDistrict);

test.each([
  ['absent.net.xml', 'absent.net.xml does not exist'],
  ['../../synchro/main-street.csv', 'not an XML file; nothing was exported'],
  ['main-street.net.xml', 'has no traffic light that matches a program of the district'],
])('%s: %s', async (name, reason) => {
  await expect(exportSumo(district, path(name))).rejects.toMatchObject({
    name: 'OperatorError',
    message: expect.stringContaining(reason),
  });
});
