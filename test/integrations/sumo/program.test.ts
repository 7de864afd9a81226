/** Proves that a network which is newer than the installed SUMO is named as such. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { newerThanSumo, unknownToSumo } from '../../../integrations/sumo/program.ts';

test('versions are compared as numbers, and named with an unknown option', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-program-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'sumo'), '#!/bin/sh\necho "Eclipse SUMO sumo Version 1.15.0"\n');
  chmodSync(join(folder, 'sumo'), 0o755);
  const environment = { PATH: folder };
  expect(await newerThanSumo('1.20', environment)).toBe(
    'the network is of SUMO 1.20, and SUMO 1.15.0 is installed; install a newer one',
  );
  for (const version of ['1.9', '1.15', undefined]) {
    expect(await newerThanSumo(version, environment)).toBeUndefined();
  }
  expect(await newerThanSumo('1.20', { PATH: '' })).toBeUndefined();
  expect(await unknownToSumo("No option with the name 'output.format' exists.", environment)).toBe(
    'SUMO 1.15.0 is installed; remove the option, or install the SUMO that has it',
  );
  expect(await unknownToSumo('another error', environment)).toBeUndefined();
});
