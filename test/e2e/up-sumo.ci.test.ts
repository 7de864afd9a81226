/**
 * Tests `greenwave up --sumo`, which runs a district of real processes with real-time traffic from
 * SUMO.
 */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { isFlashing, isGreen } from '../../protocol/cabinet/lamp.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { isInstalled, makeSmallTown, warnIfSumoMissing } from '../simulation/traffic/small-town.ts';
import { discoveryPort, type Process, processesWith, Sandbox } from './processes.ts';

warnIfSumoMissing('real processes controlling SUMO traffic in real time');

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

test('without SUMO, greenwave up fails immediately with installation instructions', async () => {
  const options = { env: { PATH: '/nowhere', SUMO_HOME: '' } };
  const up = sandbox.launch(['up', '--sumo', 'town.sumocfg'], options);
  expect(await up.ended()).toBe(2);
  expect(up.stderr).toMatch(
    /sumo was not found on PATH; install Eclipse SUMO: apt-get install sumo/,
  );
});

test('SUMO options are rejected without --sumo', async () => {
  const up = sandbox.start('up', '--detection', 'loops');
  expect(await up.ended()).toBe(2);
  expect(up.stderr).toContain('--detection can only be used with --sumo');
});

describe.skipIf(!isInstalled || process.platform !== 'linux')('at a four-way intersection', () => {
  const { config } = isInstalled ? makeSmallTown() : { config: '' };

  /** Imports a district with short greens, no fallback cycle and a unique discovery port. */
  const districtAt = async (portIndex: number): Promise<string> => {
    const file = sandbox.path('imported.json');
    const imported = sandbox.start('import', config.replace('.sumocfg', '.net.xml'), '-o', file);
    expect(await imported.ended()).toBe(0);
    const district = JSON.parse(readFileSync(file, 'utf8')) as DistrictFile;
    const discovery = { ...district.discovery, port: discoveryPort(portIndex) };
    const intersections = district.intersections.map(({ programs: _, ...one }) => ({
      ...one,
      groups: one.groups.map((group) => ({ ...group, maxGreenS: 8 })),
    }));
    return sandbox.file('town.json', {
      ...district,
      intersections,
      discovery,
      fallbackCycle: false,
    });
  };

  const startUp = async (portIndex: number): Promise<Process> => {
    const file = await districtAt(portIndex);
    return sandbox.start('up', file, '--sumo', config, '--json');
  };

  /** Returns the pid of SUMO, which is the only process with the `--remote-port` option. */
  const sumoOf = async (up: Process): Promise<number> => {
    await up.until('traffic', () => up.lines.some(({ kind }) => kind === 'traffic'));
    const [pid, ...others] = processesWith('--remote-port').filter((one) =>
      processesWith(config).includes(one),
    );
    expect(others).toEqual([]);
    return Number(pid);
  };

  /** Waits for a lamp state that satisfies the predicate, starting at journal line `from`. */
  const untilLamps = (up: Process, from: number, is: typeof isGreen) =>
    up.until(is.name, () =>
      up.lines
        .slice(from)
        .some((line) => line.kind === 'lamps' && Object.values(line.lamps).some(is)),
    );

  test('SUMO follows a node’s lamps, and keeps running with flashing lamps after the node is killed', async () => {
    const up = await startUp(7);
    const sumo = await sumoOf(up);
    await untilLamps(up, 0, isGreen);
    await up.until('a node to receive sensor readings', () =>
      up.lines.some(
        (line) => line.kind === 'state' && line.machine === 'arrivals' && line.value === 'sighted',
      ),
    );
    const started = up.lines.find(
      (line) => line.kind === 'process' && line.standing === 'started',
    ) as { pid: number };
    const killed = up.lines.length;
    process.kill(started.pid, 'SIGKILL');
    await untilLamps(up, killed, isFlashing);
    const since = up.lines.length;
    await up.until('further traffic', () =>
      up.lines.slice(since).some(({ kind }) => kind === 'traffic'),
    );
    expect(processesWith(config)).toContain(`${sumo}`);
    up.signal('SIGINT');
    expect(await up.ended(45_000)).toBe(0);
    const last = up.lines.at(-1);
    expect(last).toMatchObject({ kind: 'summary', unsafe: 0, traffic: { by: 'SUMO' } });
    expect(last).toMatchObject({ traffic: { meanDelayS: expect.any(Number) } });
    expect(processesWith(config)).toEqual([]);
  });

  test('greenwave up exits with an error if SUMO is killed', async () => {
    const up = await startUp(8);
    process.kill(await sumoOf(up), 'SIGKILL');
    expect(await up.ended(45_000)).toBe(2);
    expect(up.stderr).toContain('lost the connection to SUMO: SUMO was terminated by SIGKILL');
    expect(processesWith(config)).toEqual([]);
  });
});
