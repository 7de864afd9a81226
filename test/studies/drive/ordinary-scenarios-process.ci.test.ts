/** Every way to start SUMO works in any folder, and gives a remedy for a newer network. */
import { execSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { FolderLinks } from '../../../formats/sumo/io/folder-links.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { driveScenario } from '../../../library/sumo.ts';
import { runBaselinePrograms } from '../../../studies/random-towns/baseline-run.ts';
import { runPlain } from '../../../studies/retime-sumo/plain-run.ts';
import { canRun, FROM_WEST, makeCrossroads } from './summary/crossroads.ts';

const RUNS = {
  drive: (file: string) => driveScenario(file, { sensing: 'loops' }),
  baseline: async (file: string) =>
    runBaselinePrograms(await readScenario(file), { control: 'filed', seed: 1, teleportS: 300 }),
  retime: async (file: string) =>
    runPlain(await readScenario(file), { seed: 1, teleportS: 300, byIntersection: true }),
};

const makeScenarioIn = (name: string) => {
  const root = dirname(
    makeCrossroads({
      // The parameter makes SUMO read a temporary copy of the routes.
      routes: `<trip id="car" depart="0" ${FROM_WEST}><param key="has.tripinfo.device" value="false"/></trip>`,
      additional: '<edgeData id="e" file="edges.xml"/>',
      options: { end: 10, 'queue-output': 'queues.xml' },
    }),
  );
  const [files, folder] = [readdirSync(root), join(root, name)];
  mkdirSync(folder, { recursive: true });
  for (const file of files) renameSync(join(root, file), join(folder, file));
  return { folder, file: join(folder, 'town.sumocfg') };
};

const edit = (file: string, from: string | RegExp, to: string) =>
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));

afterEach(() => void vi.unstubAllEnvs());

describe.skipIf(!canRun).each(Object.entries(RUNS))('%s', (kind, run) => {
  test.each(['Köln, Süd', '東京 é', 'a,/b,c/d', 'my%20town; 50% at 12:30'])(
    'runs with the scenario and the temporary files in “%s”',
    async (name) => {
      const { folder, file } = makeScenarioIn(name);
      vi.stubEnv('TMPDIR', folder);
      expect((await run(file)).intersections).toMatchObject([{ vehicles: 1 }]);
      const written = readdirSync(folder).filter((one) => !one.startsWith('town.'));
      expect(written).toEqual(kind === 'drive' ? ['edges.xml', 'queues.xml'] : []);
    },
  );

  test.each(['my town', "Köln, l'été"])(
    'gives a command that converts a newer network in “%s”',
    async (name) => {
      const { folder, file } = makeScenarioIn(name);
      const network = join(folder, 'town.net.xml');
      edit(network, /<net version=".*?"/, '<net version="1.999"');
      edit(network, '<lane id="left0A0_0"', '$& disallow="tram cable_car drone future_class"');
      const message = await run(file).then(() => '', String);
      expect(message).toContain('name converted-town.net.xml');
      execSync(message.split('\n').at(-1) ?? '', { stdio: 'pipe' });
      edit(file, 'town.net.xml', 'converted-town.net.xml');
      expect((await run(file)).intersections).toMatchObject([{ vehicles: 1 }]);
    },
  );

  test('does not blame the version of the network for an unknown edge in a route', async () => {
    const { folder, file } = makeScenarioIn('Köln, Süd');
    edit(join(folder, 'town.net.xml'), /<net version=".*?"/, '<net version="1.999"');
    edit(join(folder, 'town.rou.xml'), 'A0right0', 'mistyped');
    const message = await run(file).then(() => '', String);
    expect(message).toContain('mistyped');
    expect(message).not.toContain('upgrade');
  });

  test('shows only a few of 300 errors', async () => {
    const { folder, file } = makeScenarioIn('town');
    const stops = Array.from({ length: 300 }, (_, k) => `<busStop id="s${k}" lane="lost${k}"/>`);
    edit(join(folder, 'town.add.xml'), '<edgeData', `${stops.join('')}$&`);
    const message = await run(file).then(() => '', String);
    expect(message.match(/lost\d/g)?.length).toBeLessThan(15);
  });
});

test.skipIf(!canRun)('a link is absent from messages, and is removed without its target', () => {
  const { file } = makeScenarioIn('a, b');
  const links = new FolderLinks([file]);
  const [linked = ''] = links.args;
  expect(links.restorePaths(`In file '${linked}'`)).toBe(`In file '${file}'`);
  links.remove();
  expect([linked, file].map(existsSync)).toEqual([false, true]);
});
