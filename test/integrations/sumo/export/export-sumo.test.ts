/** `greenwave export` says which file is wrong, and why. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { sumoExport } from '../../../../integrations/sumo/export/export-sumo.ts';
import { readDistrict, shippedDistrict } from '../../../../runtime/files/district-file.ts';

const path = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const district = readDistrict(shippedDistrict);

test.each([
  ['absent.net.xml', 'there is no file'],
  ['../../synchro/main-street.csv', 'this is no XML file; nothing was exported'],
  ['main-street.net.xml', 'has no light for a program of the district'],
])('%s: %s', async (name, reason) => {
  await expect(sumoExport(district, path(name))).rejects.toMatchObject({
    name: 'OperatorError',
    message: expect.stringContaining(reason),
  });
});
