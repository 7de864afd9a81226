/** Tests that the commands which come next after `new` and `key init` can be pasted into a shell. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { formatDesign } from '../../../cli/output/design-text.ts';
import { formatInitialisation } from '../../../cli/output/holder-text.ts';
import { createAdHocDistrict } from '../../../runtime/district/ad-hoc/district.ts';
import { initialiseKeys } from '../../../runtime/district/keys/administration/administration.ts';
import { design } from '../../formats/intersection-design/sites.ts';

test('greenwave new quotes the file that it has written', () => {
  const site = design({ layout: 'crossing', country: 'US', speed: '35' });
  expect(formatDesign(site, 'my town.json')).toContain('\n  greenwave up "my town.json"\n');
});

test('greenwave key init names the district file and the new key', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'my keys-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  vi.stubEnv('XDG_STATE_HOME', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const keys = await initialiseKeys(createAdHocDistrict(), 'admin', folder);
  expect(formatInitialisation(keys, { file: 'my town.json' })).toMatch(
    /^ {2}greenwave key add "my town.json" --all-boards --offline --key-file ".+admin\.key"$/m,
  );
});
