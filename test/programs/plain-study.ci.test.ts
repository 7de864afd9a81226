/** `greenwave scenario` and `greenwave drive` without options make the comparison of the traffic tables. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { recogniseFile } from '../../formats/file-kinds/file-kinds.ts';
import { importSynchro } from '../../formats/synchro/import/import-synchro.ts';
import type { DriveOptions } from '../../studies/drive/drive-options.ts';
import { prepareDrive } from '../../studies/drive/drive-setup.ts';
import { measure } from '../../tools/bench/control/measure-run.ts';
import { prepareScenario } from '../../tools/bench/control/scenarios.ts';
import { STREET_TABLES } from '../../tools/bench/control/table-list.ts';
import { Sandbox } from '../e2e/processes.ts';
import { isInstalled, warnIfSumoMissing } from '../simulation/traffic/small-town.ts';
import { ROOT } from '../source-text.ts';

warnIfSumoMissing('the defaults of a study');

const UTDF = 'examples/two-signals/UTDF.csv';
const END_S = 150;

describe.skipIf(!isInstalled)('a scenario of actuated signals, built without options', () => {
  const sandbox = new Sandbox();
  const file = sandbox.path('street/corridor.sumocfg');
  const run = async (...args: string[]) => {
    const command = sandbox.start(...args);
    expect(await command.ended(240_000), command.stderr).toBe(0);
    return command.stdout;
  };
  const prepare = (options: DriveOptions = {}) => prepareDrive(file, options, () => {});
  beforeAll(() => run('scenario', join(ROOT, UTDF), '-o', 'street'), 240_000);
  afterAll(() => sandbox.clear());

  test('gives both delays of its row in the table of corridors', async () => {
    const plain = JSON.parse(await run('drive', file, '--until', `${END_S}`, '--json'));
    expect(plain).toMatchObject({ control: 'adaptive', sense: 'existing', warmUpS: END_S / 3 });
    const own = await prepareScenario(
      { kind: 'corridor', name: 'two', file: UTDF, signals: [1, 2] },
      { data: ROOT, work: sandbox.path('work') },
    );
    const { controls } = STREET_TABLES['streets-zones'];
    for (const [name, control] of Object.entries(controls)) {
      const delayS = name === 'Existing' ? plain.existingDelayS : plain.meanDelayS;
      const options = { ...control.options, seed: 1, warmUpS: undefined, endS: END_S };
      const { meanDelayS } = await measure({ ...control, file: own, options });
      expect(meanDelayS).toBeCloseTo(delayS, 2);
    }
  });

  test('runs the district that an import of its file writes', async () => {
    const { district } = await importSynchro(join(ROOT, UTDF), { name: 'corridor' });
    const plans = district.plans?.map((plan) => ({ ...plan, id: 'corridor' }));
    const districtFile = sandbox.file('town.json', { ...district, plans });
    const imported = await prepare({ districtFile, control: 'adaptive' });
    expect((await prepare()).district).toEqual(imported.district);
    expect((await prepare({ keepClearanceTimes: true })).district).toEqual(imported.district);
  });

  test('has no district file, whose edits the next scenario would replace', () => {
    const names = readdirSync(sandbox.path('street'));
    const kinds = names.map((name) =>
      recogniseFile(name, readFileSync(sandbox.path(`street/${name}`))),
    );
    expect(names).toContain('corridor.street.json');
    expect(kinds).not.toContain('district');
  });

  test.each<DriveOptions>([{ fromNetwork: true }, { amberS: 5 }, { keepClearanceTimes: false }])(
    'runs an import of its network with %j',
    async (options) => expect((await prepare(options)).district.name).toBe('driven'),
  );

  test('runs an import of its network if it names no district, like one of 0.10.0', async () => {
    const record = sandbox.path('street/corridor.street.json');
    const { district: _, plan: _plan, ...older } = JSON.parse(readFileSync(record, 'utf8'));
    writeFileSync(record, JSON.stringify(older));
    const expected = { district: { name: 'driven' }, sensing: 'existing', measuredFromS: 300 };
    expect(await prepare()).toMatchObject(expected);
  });
});
