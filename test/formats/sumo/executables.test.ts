/** A network that requires a newer SUMO than the installed one is reported with both versions. */
import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { explainNewerNetwork, explainUnknownOption } from '../../../formats/sumo/io/executables.ts';
import { removeFolder } from '../../remove-folder.ts';

test('versions are compared numerically, and an unknown option is reported with the installed version', {
  tags: 'posix',
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-program-'));
  onTestFinished(() => removeFolder(folder));
  // This SUMO loads no network.
  writeFileSync(
    join(folder, 'sumo'),
    '#!/bin/sh\n[ "$1" = --version ] && echo "Eclipse SUMO sumo Version 1.15.0"\n',
  );
  chmodSync(join(folder, 'sumo'), 0o755);
  const environment = { PATH: folder };
  const builtFor = (version?: string) => ({ network: 'town.net.xml', roads: { version } });
  expect(await explainNewerNetwork(builtFor('1.20'), environment)).toBe(
    'the network was built for SUMO 1.20, but SUMO 1.15.0 is installed; upgrade SUMO, ' +
      "or run this command and name converted-town.net.xml in the scenario's net-file:\n" +
      '  netconvert -s town.net.xml -o converted-town.net.xml --ignore-errors --xml-validation never',
  );
  for (const version of ['1.9', '1.15', undefined]) {
    expect(await explainNewerNetwork(builtFor(version), environment)).toBeUndefined();
  }
  expect(await explainNewerNetwork(builtFor('1.20'), { PATH: '' })).toBeUndefined();
  expect(
    await explainUnknownOption("No option with the name 'output.format' exists.", environment),
  ).toBe('SUMO 1.15.0 is installed; remove the option, or install a version that supports it');
  expect(await explainUnknownOption('another error', environment)).toBeUndefined();
});
