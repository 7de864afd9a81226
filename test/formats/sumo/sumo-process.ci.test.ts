/**
 * Tests how the SUMO process is started, how its errors are reported, and that it is never left
 * running.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { findSumo, hasSumo } from '../../../formats/sumo/io/executables.ts';
import { type SumoOptions, startSumo } from '../../../formats/sumo/sumo.ts';
import { get } from '../../../formats/sumo/traci/commands.ts';
import { simulation, trafficLight, vehicle } from '../../../formats/sumo/traci/variables.ts';
import {
  isInstalled,
  isProcessAlive,
  makeSmallTown,
  warnIfSumoMissing,
} from '../../simulation/traffic/small-town.ts';

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));

warnIfSumoMissing('starting, querying and stopping SUMO');

test('if SUMO is missing, the error explains how to install it', async () => {
  const environment = { PATH: '/nowhere', SUMO_HOME: '/nowhere/else' };
  expect(() => findSumo('sumo', environment)).toThrow(
    'sumo was not found on PATH or in SUMO_HOME (/nowhere/else); install Eclipse SUMO: apt-get install sumo',
  );
  await expect(startSumo({ args: [], environment })).rejects.toMatchObject({ name: 'SumoError' });
});

test.skipIf(
  process.platform !== 'linux' || !hasSumo('sumo-gui', { ...process.env, DISPLAY: ':0' }),
)('sumo-gui is rejected if DISPLAY is not set', () => {
  expect(() => findSumo('sumo-gui', { ...process.env, DISPLAY: '' })).toThrow(
    'sumo-gui needs an X display, but DISPLAY is not set; omit --gui',
  );
});

describe.skipIf(!isInstalled)('SUMO', () => {
  const { config, folder } = isInstalled ? makeSmallTown() : { config: '', folder: '' };

  const start = async (options: Partial<SumoOptions> = {}) => {
    const sumo = await startSumo({ args: ['-c', config], environment: process.env, ...options });
    onTestFinished(async () => void (await sumo.close()));
    return sumo;
  };

  test('starts, responds to requests, and exits on close', async () => {
    const { client, pid, version, close } = await start();
    expect(version.software).toMatch(/^SUMO /);
    expect(version.api).toBeGreaterThanOrEqual(20);
    expect(await client.request(get(trafficLight, 'ids'))).toEqual(['C']);
    await client.step([], 30);
    expect(await client.request(get(simulation, 'timeS'))).toBe(30);
    expect(isProcessAlive(pid)).toBe(true);
    expect(await close()).toMatchObject({ code: 0, signal: null });
    expect(isProcessAlive(pid)).toBe(false);
  });

  test('reports the programs and links of a traffic light as defined in the network', async () => {
    const { client } = await start();
    const [program] = await client.request(get(trafficLight, 'programs', 'C'));
    const links = await client.request(get(trafficLight, 'controlledLinks', 'C'));
    expect(program?.phases.length).toBeGreaterThan(3);
    for (const { state } of program?.phases ?? []) expect(state).toHaveLength(links.length);
    expect(links[0]).toEqual([{ from: 'NC_0', to: 'CW_0', via: ':C_0_0' }]);
  });

  test.each([
    ['a missing configuration', ['-c', '/nowhere.sumocfg'], 'nowhere.sumocfg'],
    ['an unknown option', ['--no-such-option'], 'no-such-option'],
    ['a missing network', ['-n', '/nowhere.net.xml'], 'nowhere.net.xml'],
  ])('reports its error about %s', async (_, args, message) => {
    const started = startSumo({ args, environment: process.env });
    await expect(started).rejects.toMatchObject({
      name: 'SumoError',
      message: expect.stringMatching(/^SUMO exited with code 1:\n {2}Error/),
    });
    await expect(started).rejects.toThrow(message);
  });

  test('reports the location of a syntax error from the continuation lines of its message', async () => {
    const file = join(folder, 'cut.rou.xml');
    writeFileSync(file, '<routes>\n<vehicle id=');
    const started = startSumo({ args: ['-c', config, '-r', file], environment: process.env });
    await expect(started).rejects.toThrow(`In file '${file}'\n   At line/column `);
  });

  test('simulates the same traffic for the same seed, even if the scenario sets `random`', async () => {
    const random = join(folder, 'random.sumocfg');
    const text = readFileSync(config, 'utf8');
    writeFileSync(random, text.replace('</configuration>', '<random v="true"/></configuration>'));
    const speeds = async (file: string) => {
      const { client } = await start({ args: ['-c', file, '--seed', '1'] });
      await client.step([], 60);
      const ids = await client.request(get(vehicle, 'ids'));
      return client.requestAll(ids.map((id) => get(vehicle, 'speedMps', id)));
    };
    const seen = await speeds(config);
    expect(seen.length).toBeGreaterThan(1);
    expect(await speeds(random)).toEqual(seen);
  });

  test('that is killed fails pending requests with the signal name', async () => {
    const { client, pid, ended, close } = await start();
    process.kill(pid, 'SIGKILL');
    await expect(client.step([], 3600)).rejects.toMatchObject({
      fault: 'closed',
      message: expect.stringContaining('SUMO was terminated by SIGKILL'),
    });
    expect(await ended).toMatchObject({ signal: 'SIGKILL' });
    expect(await close()).toMatchObject({ signal: 'SIGKILL' });
  });

  test('that exits with an error fails pending requests with its error output', async () => {
    const { client } = await start();
    // SUMO exits if a signal state has too few characters.
    const command = { ...get(trafficLight, 'state', 'C') };
    const short = Uint8Array.from([14, 0xc2, 0x20, 0, 0, 0, 1, 67, 12, 0, 0, 0, 1, 114]);
    const request = client.request({ ...command, name: 'a short state', code: 0xc2, bytes: short });
    await expect(request).rejects.toThrow(
      /^SUMO exited with code 1:\n {2}Error: Mismatching phase size/,
    );
  });

  test('that hangs is killed by its process id', async () => {
    const { client, pid, close } = await start({ answerMsMax: 300, closeMsMax: 300 });
    process.kill(pid, 'SIGSTOP');
    await expect(client.step()).rejects.toMatchObject({ fault: 'late' });
    expect(await close()).toMatchObject({ signal: 'SIGKILL' });
    expect(isProcessAlive(pid)).toBe(false);
  });

  test('that never starts listening is killed after a timeout', async () => {
    const home = join(folder, 'home');
    const file = join(home, 'bin', 'sumo');
    mkdirSync(join(home, 'bin'), { recursive: true });
    writeFileSync(file, `#!/bin/sh\necho $$ > ${folder}/pid\nexec sleep 60\n`);
    chmodSync(file, 0o755);
    const environment = { ...process.env, SUMO_HOME: home };
    await expect(startSumo({ args: [], environment, listenMsMax: 500 })).rejects.toThrow(
      'SUMO did not start listening within 500 ms',
    );
    expect(isProcessAlive(Number(readFileSync(join(folder, 'pid'), 'utf8')))).toBe(false);
  });

  test('that fails an assertion is reported as an internal error, not as an invalid scenario', async () => {
    const home = join(folder, 'asserting');
    mkdirSync(join(home, 'bin'), { recursive: true });
    const assertion = 'sumo: MSLane.cpp:373: Assertion false failed.';
    const script = `#!/bin/sh\necho 'Warning: no matter\n${assertion}' >&2\nexit 134\n`;
    writeFileSync(join(home, 'bin/sumo'), script, { mode: 0o755 });
    const environment = { ...process.env, SUMO_HOME: home };
    await expect(startSumo({ args: [], environment })).rejects.toThrow(
      `because of an internal error; try another --seed or a newer SUMO:\n  ${assertion}`,
    );
  });

  test.each(['SIGKILL', 'SIGTERM'] as const)(
    'exits when its client process receives %s',
    async (signal) => {
      const client = spawn(process.execPath, [here('run-sumo.ts'), '-c', config]);
      onTestFinished(() => void client.kill('SIGKILL'));
      const [line] = (await once(client.stdout.setEncoding('utf8'), 'data')) as [string];
      const pid = Number(line);
      expect(isProcessAlive(pid)).toBe(true);
      client.kill(signal);
      await vi.waitFor(() => expect(isProcessAlive(pid)).toBe(false), { timeout: 20_000 });
    },
  );
});
