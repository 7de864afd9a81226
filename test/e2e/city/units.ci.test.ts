/**
 * Starts a control centre and a gateway with the command lines of their systemd units and the
 * variables that `greenwave city-config` writes, against servers from the same output.
 */
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../source-text.ts';
import { crossroads } from '../crossroads.ts';
import { startDistrict } from '../district.ts';
import { discoveryPort, Sandbox } from '../processes.ts';
import { ConfiguredCity } from './configured-city.ts';
import { hasNats } from './nats.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

/** Starts a unit's command. A variable that is neither in the file nor in `values` is empty. */
const startUnit = (unit: string, environmentFile: string, values: Record<string, string>) => {
  const [, line = ''] =
    /^ExecStart=greenwave (.*)$/m.exec(readFileSync(join(ROOT, 'systemd', unit), 'utf8')) ?? [];
  const [, name, text = ''] = /^(\w+)="(.*)"$/m.exec(readFileSync(environmentFile, 'utf8')) ?? [];
  const expanded = line.replace(/\$(\w+)/g, (_, variable) => (variable === name ? text : ''));
  const local = Object.entries(values).reduce(
    (now, [from, to]) => now.replaceAll(from, to),
    expanded,
  );
  return sandbox.start(...local.split(/ +/));
};

test.skipIf(!hasNats('the units of a city'))(
  'a short alarm reaches the control centre with the times at which it began and ended',
  async () => {
    const city = await ConfiguredCity.open(sandbox);
    onTestFinished(() => city.close());
    const keyFile = sandbox.path('town.key');
    expect(await sandbox.start('key', keyFile).ended()).toBe(0);
    const district = crossroads(1, discoveryPort(25), 'north');
    const run = await startDistrict(sandbox, district, () => ['--key-file', keyFile]);
    copyFileSync(join(city.folder, 'centre/centre.creds'), sandbox.path('centre.creds'));
    copyFileSync(join(city.folder, 'districts/north/city.creds'), sandbox.path('city.creds'));
    const paths = {
      '/etc/greenwave/town.json': run.file,
      '/etc/greenwave': sandbox.folder,
      '/var/lib/greenwave': sandbox.folder,
    };
    const centre = startUnit(
      'greenwave-centre.service',
      join(city.folder, 'centre/centre.env'),
      paths,
    );
    startUnit('greenwave-city@.service', join(city.folder, 'districts/north/city.env'), {
      ...paths,
      '${INTERFACE}': '127.0.0.1',
      [city.optionsFor('hub').nats]: city.optionsFor('leaf').nats,
    });
    await centre.until(
      'north',
      () => /"kind":"district","name":"north"/.test(centre.stdout),
      60_000,
    );

    const node = run.nodes.get('n1') ?? expect.unreachable();
    const from = node.lines.length;
    run.lamps.signal('SIGKILL');
    await run.lamps.ended();
    sandbox.start('lamps', run.file, '--json');
    for (const standing of ['raised', 'ended']) {
      const { t } = await node.until(standing, () =>
        node.lines
          .slice(from)
          .find(
            (line) =>
              line.kind === 'alarm' && line.alarm === 'lampsLost' && line.standing === standing,
          ),
      );
      const { happening } = await centre.until(standing, () =>
        (centre.lines as { happening?: { id: string; atMs: number } }[]).findLast((line) =>
          line.happening?.id.startsWith(`${standing} n1 lampsLost`),
        ),
      );
      expect(Math.abs((happening?.atMs ?? 0) - t)).toBeLessThan(2_000);
    }
  },
);
