/**
 * Runs `greenwave ntcip` as a real process against the virtual controller's SNMP agent.
 */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import snmp from 'net-snmp';
import { describe, expect, type TestContext, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import type { CabinetEvent } from '../../formats/event-log/recording/cabinet-event.ts';
import { type AgentOptions, startAgent } from '../../gateways/ntcip/virtual-controller/agent.ts';
import { VirtualController } from '../../gateways/ntcip/virtual-controller/controller.ts';
import { defaultDatabase } from '../../gateways/ntcip/virtual-controller/database.ts';
import { createRandomTraffic } from '../../gateways/ntcip/virtual-controller/random-traffic.ts';
import { runInRealTime } from '../../gateways/ntcip/virtual-controller/real-time.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { createRandom } from '../../simulation/district/random.ts';
import { describeController } from '../../tools/ntcip/virtual-cabinet.ts';
import {
  ASC,
  findUnmatched,
  HOLD,
  isReleased,
  OMIT,
  SYSTEM_PATTERN,
} from '../gateways/ntcip/cabinet-setup.ts';
import { nextPort } from '../ports.ts';
import { sized } from '../size.ts';
import { type Process, Sandbox } from './processes.ts';

/** How often each fault is injected. */
const ROUNDS = sized(1, 8);
const BACKUP_TIME_S = 3;
const START_MS = 60_000;

const setUp = async ({ onTestFinished }: TestContext, options: Partial<AgentOptions> = {}) => {
  const sandbox = new Sandbox();
  const controller = new VirtualController(
    defaultDatabase({ backupTimeS: BACKUP_TIME_S, localPattern: 1 }),
  );
  const log: CabinetEvent[] = [];
  controller.onEvent(({ code, parameter }) => log.push({ at: Date.now(), code, parameter }));
  /** The controller's time of each write. */
  const writesMs: number[] = [];
  const onSet = () => void writesMs.push(controller.timeMs);
  const agent = await startAgent(controller, { port: 0, onSet, ...options });
  const traffic = createRandomTraffic(controller, { seed: 3, pedestriansPerHour: 60 });
  const ownProgram = { sinceMs: 0 };
  const stop = runInRealTime(() => {
    traffic.step();
    const isOwn = isReleased(controller) && controller.get(`${ASC}.4.10.0`) === 1;
    if (!isOwn) ownProgram.sinceMs = controller.timeMs + 100;
  });
  onTestFinished(async () => {
    await sandbox.clear();
    stop();
    await agent.close();
  });
  const address = `127.0.0.1:${agent.port}`;
  const start = (...args: string[]) => sandbox.launch(args, { env: { TZ: 'UTC' } });
  const writeDistrict = async (change = (file: DistrictFile) => file) => {
    const { file } = await describeController(controller);
    const port = nextPort();
    const discovery = { port, tcpPort: port };
    return sandbox.file('district.json', change({ ...file, name: `ntcip${port}`, discovery }));
  };
  return { sandbox, controller, agent, log, writesMs, ownProgram, address, start, writeDistrict };
};

const waitForMode = (process: Process, mode: string, from = 0) =>
  process.until(
    `the mode ${mode}`,
    () =>
      process.lines
        .slice(from)
        .some(
          (line) =>
            line.kind === 'state' &&
            line.machine === 'steering' &&
            JSON.stringify(line.value).includes(mode),
        ),
    START_MS,
  );

const waitFor = (holds: () => boolean) => vi.waitUntil(holds, START_MS);

describe.concurrent('greenwave ntcip', { timeout: 240_000 * ROUNDS }, () => {
  test('monitors into the event log, the measures, the metrics and the web UI', async (context) => {
    const { sandbox, log, writesMs, address, start } = await setUp(context);
    const file = sandbox.path('read.json');
    expect(await start('ntcip', address, '--read-timing', file).ended(START_MS)).toBe(0);
    const monitor = start('ntcip', address, '--json', '--metrics-port', '0', '--page-port', '0');
    await monitor.until(
      'lamps',
      () => monitor.lines.some(({ kind }) => kind === 'lamps'),
      START_MS,
    );
    const fromMs = Date.now() + 500;
    const findUrl = (label: string) =>
      monitor.until(label, () => new RegExp(`${label}: (\\S+)`).exec(monitor.stderr)?.[1]);
    const page = new WebSocket(
      new URL('stream', await findUrl('Web UI')).href.replace('http', 'ws'),
    );
    let streamed = '';
    page.on('message', (data) => {
      streamed += String(data);
    });
    await wait(15_000 * ROUNDS);
    const metrics = await (await fetch(await findUrl('Metrics'))).text();
    expect(metrics).toMatch(/^greenwave_ntcip_up\{.*intersection="x1".*\} 1$/m);
    expect(metrics).toMatch(/^greenwave_ntcip_actuations_total\{detector="\d".*\} [1-9]/m);
    expect(streamed).toMatch(/"kind":"lamps".*"phase2":"\w+".*"ped2".*"overlapA"/);
    page.close();
    const untilMs = Date.now() - 500;
    monitor.signal('SIGTERM');
    expect(await monitor.ended()).toBe(0);
    expect(writesMs).toEqual([]);

    const printed = start('event-log', 'x1', file);
    expect(await printed.ended(START_MS)).toBe(0);
    const events = printed.nonJsonLines.slice(1).map((row) => {
      const [time, , code, parameter] = row.split(',');
      return { at: Date.parse(`${time}Z`), code: Number(code), parameter: Number(parameter) };
    });
    // The tests in virtual time prove 0.2 s. A busy host delays the polls.
    const toleranceMs = Number(process.env['GREENWAVE_NTCIP_TOLERANCE_MS'] ?? 1_000);
    const signals = log.filter(({ code }) => [1, 8, 10, 21, 22, 23, 61, 63].includes(code));
    const judged = toleranceMs < 1_000 ? log : signals;
    expect(events.length).toBeGreaterThan(5);
    expect(findUnmatched(judged, events, { fromMs, untilMs, toleranceMs })).toEqual([]);
    const measures = start(
      'measures',
      sandbox.file('log.csv', printed.stdout),
      '--measure',
      'timeline',
      'has_data',
    );
    expect(await measures.ended(START_MS)).toBe(0);
    expect(measures.stderr).toContain(`${events.length} events`);
  });

  test.for<[string, Partial<AgentOptions>, string[]]>([
    [
      'an Econolite controller',
      { quirks: { maxVarbinds: 1, scalarInstance: '1', withoutV3Objects: true } },
      [],
    ],
    [
      'a MaxTime controller',
      {
        quirks: { ignoreV2c: true, scalarInstance: 'none', delayMs: 45 },
        community: 'secret word',
      },
      ['--snmp-version', '2c', '--community-file', 'secret'],
    ],
    ['SNMP version 2c', { quirks: { withoutV3Objects: true } }, ['--snmp-version', '2c']],
    [
      'SNMP version 3',
      {
        user: {
          name: 'greenwave',
          level: snmp.SecurityLevel.authPriv,
          authProtocol: snmp.AuthProtocols.sha256,
          authKey: 'secret word',
          privProtocol: snmp.PrivProtocols.aes,
          privKey: 'secret word',
        },
      },
      [
        '--user',
        'greenwave',
        '--auth-password-file',
        'secret',
        '--privacy-password-file',
        'secret',
      ],
    ],
  ])(
    'steers with the habits of %s, and releases it when stopped',
    async ([, options, args], context) => {
      const { sandbox, controller, address, start, writeDistrict } = await setUp(context, options);
      sandbox.file('secret', '\ufeffsecret word\r\n');
      const file = await writeDistrict();
      const steering = start('ntcip', address, file, '--steer', '--json', ...args);
      await waitFor(() => controller.get(`${ASC}.1.5.1.2.1`) !== 0);
      steering.signal('SIGTERM');
      expect(await steering.ended()).toBe(0);
      expect(isReleased(controller)).toBe(true);
      expect(steering.stdout + steering.stderr).not.toContain('secret word');
    },
  );

  test('has a store by default', async (context) => {
    const { address, start, writeDistrict } = await setUp(context);
    const file = await writeDistrict();
    const steering = start('ntcip', address, file, '--steer', '--json');
    const { node } = await steering.until(
      'a fact',
      () =>
        steering.findFact('enrolment.enrolled') &&
        steering.lines.find(({ kind }) => kind === 'fact'),
    );
    steering.signal('SIGTERM');
    expect(await steering.ended()).toBe(0);
    expect(await start('recover', file, `${node}`).ended()).toBe(0);
  });

  test.for(['SIGKILL', 'SIGSTOP', 'a cut link'] as const)(
    'leaves the controller on its own program within the backup time after %s',
    async (fault, context) => {
      const { controller, agent, writesMs, ownProgram, address, start, writeDistrict } =
        await setUp(context);
      const file = await writeDistrict();
      const seed = Date.now() % 1_000_000;
      const random = createRandom(seed, fault);
      const launch = () => start('ntcip', address, file, '--steer', '--json');
      let steering = launch();
      const delaysMs: number[] = [];
      for (let round = 0; round < ROUNDS; round += 1) {
        if (round > 0 && fault === 'SIGKILL') steering = launch();
        await waitFor(() => !isReleased(controller));
        await wait(random.next() * 6_000);
        await waitFor(() => !isReleased(controller));
        const faultMs = controller.timeMs;
        const from = steering.lines.length;
        if (fault === 'a cut link') agent.quirks.lossRate = 1;
        else steering.signal(fault);
        await waitFor(() => controller.timeMs > faultMs + BACKUP_TIME_S * 1000 + 2_000);
        // A write that was already on its way restarts the timer.
        const lastWriteMs = writesMs.at(-1) ?? 0;
        expect(lastWriteMs - faultMs, `seed ${seed}`).toBeLessThan(1_000);
        expect(ownProgram.sinceMs - lastWriteMs).toBeLessThanOrEqual(BACKUP_TIME_S * 1000 + 100);
        delaysMs.push(ownProgram.sinceMs - faultMs);
        if (fault === 'SIGKILL') continue;
        agent.quirks.lossRate = 0;
        steering.signal('SIGCONT');
        await waitForMode(steering, 'stale', from);
        expect(isReleased(controller)).toBe(true);
      }
      await context.annotate(`own program ${delaysMs.join(', ')} ms after the fault`);
    },
  );

  test('is a member that follows the plan, reports alarms and refuses flash', async (context) => {
    const { controller, address, start, writeDistrict } = await setUp(context);
    const splits = ['1+5', '2+6', '3+7', '4+8'].map((stage) => ({ stage, splitS: 25 }));
    const file = await writeDistrict((read) => ({
      ...read,
      intersections: read.intersections.map((one) => ({ ...one, control: 'coordinated' })),
      plans: [{ id: 'day', cycleS: 100, intersections: [{ id: 'x1', offsetS: 0, splits }] }],
    }));
    const steering = start('ntcip', address, file, '--steer', '--json');
    await waitForMode(steering, 'coordinated');
    const run = async (...args: string[]) => {
      const command = start(...args);
      return { code: await command.ended(START_MS), text: command.stdout + command.stderr };
    };
    const flash = await run('order', 'x1', 'flash', file);
    expect(flash).toMatchObject({
      code: 2,
      text: expect.stringMatching(/flash .* cannot be .* x1/),
    });
    controller.setManualControl(true);
    await waitForMode(steering, 'manual');
    expect((await run('status', file)).text).toMatch(/steeringSuspended.*x1.*\n.*manual control/);
  });

  test.skipIf(spawnSync('snmpset', ['-V']).error)(
    'stands back for a second writer (needs the package snmp)',
    async (context) => {
      const { address, start, writeDistrict } = await setUp(context);
      const steering = start('ntcip', address, await writeDistrict(), '--steer', '--json');
      const run = async (program: string, ...args: string[]) =>
        (await promisify(execFile)(program, ['-v1', '-c', 'public', '-Oqv', address, ...args]))
          .stdout;
      const read = (...oids: string[]) =>
        context.expect.poll(() => run('snmpget', ...oids), { timeout: START_MS, interval: 300 });
      await read(SYSTEM_PATTERN).toBe('254\n');
      const writePattern = async () => {
        await run('snmpset', SYSTEM_PATTERN, 'i', '1');
        return steering.stdout;
      };
      await context.expect
        .poll(writePattern, { timeout: START_MS, interval: 500 })
        .toContain('otherWriter');
      await writePattern();
      await read(OMIT, HOLD, SYSTEM_PATTERN).toBe('0\n0\n1\n');
    },
  );

  test('explains a wrong address, and replaces no file', async (context) => {
    const { sandbox, agent, address, start } = await setUp(context, { quirks: { lossRate: 1 } });
    const file = sandbox.path('read.json');
    const silent = start('ntcip', address, '--read-timing', file, '--timeout', '100');
    expect([await silent.ended(START_MS), existsSync(file)]).toEqual([1, false]);
    expect(silent.stderr).toContain('does not answer; check the community');
    agent.quirks.lossRate = 0;
    writeFileSync(file, 'mine');
    expect(await start('ntcip', address, '--read-timing', file).ended(START_MS)).toBe(2);
    expect(readFileSync(file, 'utf8')).toBe('mine');
  });
});
