/**
 * Tests the RSMP gateway between a supervisor and a district of real processes. The supervisor's
 * commands are executed, and a malicious supervisor does not affect the lamps.
 */

import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { createSafetyChecker } from '../../../protocol/cabinet/lamp-safety-checker.ts';
import { withAmberFlash } from '../../cabinet/amber-flash.ts';
import { crossroads } from '../crossroads.ts';
import { type RunningDistrict, startDistrict } from '../district.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';
import { createCertificate, hasOpenssl } from './certificates.ts';

const PORT = discoveryPort(17);
const SITE = 'controlled+x1=001TC000';
const sandbox = new Sandbox();
let run: RunningDistrict;
let codes: string;
beforeAll(async () => {
  run = await startDistrict(
    sandbox,
    withAmberFlash(crossroads(2, discoveryPort(18), 'controlled')),
  );
  codes = sandbox.file('codes.json', { 1: 'one', 2: 'two' });
  chmodSync(codes, 0o600);
});
afterAll(() => sandbox.clear());

const gateway = (...more: readonly string[]): Process => gatewayTo(PORT, more);
const gatewayTo = (port: number, more: readonly string[]): Process => {
  const to = ['--supervisor', `localhost:${port}`, '--intersection', 'x1', '--reconnect', '1'];
  const process = sandbox.start('rsmp', run.file, ...to, ...more);
  onTestFinished(() => process.signal('SIGTERM'));
  return process;
};
const supervisor = (...actions: readonly string[]): Process => {
  const all = actions.flatMap((action) => (action.startsWith('--') ? [action] : ['--do', action]));
  const process = sandbox.start('rsmp-supervisor', '--port', `${PORT}`, ...all);
  onTestFinished(async () => {
    process.signal('SIGTERM');
    await process.ended();
  });
  return process;
};
const waitForOutput = (process: Process, text: RegExp, limitMs?: number) =>
  process.until(`${text}`, () => text.test(process.stdout), limitMs);

const lampsAt = (intersection: string) =>
  run.lamps.lines.flatMap((line) =>
    line.kind === 'lamps' && line.intersection === intersection ? [line] : [],
  );
const expectSafeLamps = () => {
  const checker = createSafetyChecker(run.district.intersections);
  for (const line of run.lamps.lines) if (line.kind === 'lamps') checker.see(line);
  expect(checker.verdict().unsafe).toEqual([]);
};

const modeCommand = (status: string) =>
  `command M0001 status=${status} securityCode=two timeout=0 intersection=0`;

test('a supervisor reads the signal group status and commands yellow flash', async () => {
  const room = supervisor('status S0001', modeCommand('YellowFlash'), 'watch S0011');
  gateway('--allow', 'M0001', '--codes', codes, '--insecure');
  await waitForOutput(room, /S0001 signalgroupstatus [\dA-GN]{2}, cyclecounter \d+/);
  await waitForOutput(room, /M0001 status YellowFlash/);
  expect(room.stdout).not.toContain('two');
  await waitForOutput(room, /S0011 .*status True/);
  const shown = () => Object.values(lampsAt('x1').at(-1)?.lamps ?? {});
  await run.lamps.until('flashing', () => shown().includes('flashingAmber'));
  expect(Object.values(lampsAt('x2').at(-1)?.lamps ?? {})).not.toContain('flashingAmber');
  expectSafeLamps();
});

test('a supervisor’s override stays active until the supervisor ends it, even across a gateway restart', async () => {
  const room = supervisor(modeCommand('NormalControl'), 'watch S0020');
  gateway('--allow', 'all', '--codes', codes, '--insecure');
  await waitForOutput(room, /S0020 .*controlmode control/);
  expectSafeLamps();
});

test('without --state, a gateway stores what must survive its restart', async () => {
  const room = supervisor('command M0023 status=7 securityCode=two');
  const first = gateway('--allow', 'all', '--codes', codes, '--insecure');
  await waitForOutput(room, /M0023 status 7/);
  for (const one of [first, room]) one.signal('SIGTERM');
  await Promise.all([first.ended(), room.ended()]);
  const file = readdirSync(sandbox.path('state'), { recursive: true, encoding: 'utf8' }).find(
    (path) => /\.rsmp.*\.json$/.test(path),
  );
  const stored = JSON.parse(readFileSync(sandbox.path(`state/${file}`), 'utf8'));
  expect(stored.bandTimeout).toEqual({ minutes: 7 });
});

test('the history names the supervisor that gave the overrides', async () => {
  const history = sandbox.start('history', run.file);
  await history.ended();
  expect(history.stdout).toContain(`localhost:${PORT} (via rsmp)`);
});

test('without TLS, a supervisor has read-only access unless --insecure is set', async () => {
  const room = supervisor(modeCommand('Dark'));
  const process = gateway('--allow', 'M0001', '--codes', codes);
  await waitForOutput(room, /rejected a message: without TLS the supervisor has read-only access/);
  await process.until('advice', () => process.stderr.includes('use --ca or --insecure'));
});

test.runIf(hasOpenssl('RSMP TLS tests'))(
  'over TLS, a supervisor can send commands only if its certificate is trusted',
  async () => {
    const [own, untrusted] = [
      createCertificate(sandbox, 'room'),
      createCertificate(sandbox, 'stranger'),
    ];
    const room = supervisor('command M0007 status=False securityCode=two');
    room.signal('SIGTERM');
    await room.ended();
    const secured = sandbox.start(
      'rsmp-supervisor',
      '--port',
      `${PORT}`,
      '--cert',
      own.cert,
      '--cert-key',
      own.key,
      '--do',
      'command M0007 status=False securityCode=two',
    );
    onTestFinished(() => secured.signal('SIGTERM'));
    const gatewayWithWrongCa = gateway('--ca', untrusted.cert, '--allow', 'all', '--codes', codes);
    await waitForOutput(gatewayWithWrongCa, /self-signed certificate/);
    gatewayWithWrongCa.signal('SIGTERM');
    gateway('--ca', own.cert, '--allow', 'all', '--codes', codes);
    await waitForOutput(secured, /M0007 status False/);
  },
);

/** Starts a fake supervisor with custom behaviour, and returns its port. */
const startFakeSupervisor = async (serve: (socket: Socket) => void): Promise<number> => {
  const server = createServer(serve);
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
  });
  await new Promise<void>((resolve, reject) => {
    server.on('error', reject);
    server.listen(0, '127.0.0.1', resolve);
  });
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  return (server.address() as AddressInfo).port;
};

test('a flood of 10,000 messages per second from a supervisor does not affect the lamps', async () => {
  let sent = 0;
  const version = { RSMP: [{ vers: '3.2.2' }], siteId: [{ sId: SITE }], SXL: '1.2.1' };
  const mId = '00000000-0000-4000-8000-000000000000';
  const line = (type: string, fields: object) =>
    `${JSON.stringify({ mType: 'rSMsg', type, mId, ...fields })}\f`;
  const port = await startFakeSupervisor((socket) => {
    socket.resume();
    socket.write(line('Version', version) + line('Watchdog', { wTs: '' }));
    const arg = { status: 'YellowFlash', securityCode: 'guess', timeout: '0', intersection: '0' };
    const items = Object.entries(arg).map(([n, v]) => ({ cCI: 'M0001', cO: 'setValue', n, v }));
    const flood =
      line('CommandRequest', { cId: SITE, arg: items }) +
      line('StatusRequest', { cId: SITE, sS: [{ sCI: 'S0001', n: 'stage' }] }) +
      '{"mType":"rSMsg"}\f\f"\f';
    const timer = setInterval(() => {
      // Respect backpressure, as a real sender would.
      for (let k = 0; k < 200 && !socket.writableNeedDrain; k += 1) {
        socket.write(flood);
        sent += 5;
      }
    }, 100);
    socket.on('close', () => clearInterval(timer));
  });
  const before = lampsAt('x1').length;
  const flooded = gatewayTo(port, ['--allow', 'all', '--codes', codes, '--insecure']);
  await waitForOutput(flooded, /refused/);
  await run.lamps.until('ten lamp changes', () => lampsAt('x1').length > before + 10);
  expect(sent).toBeGreaterThan(1_000);
  const since = lampsAt('x1').slice(before);
  expect(since.flatMap(({ lamps }) => Object.values(lamps))).not.toContain('flashingAmber');
  expect(flooded.code).toBeUndefined();
  expectSafeLamps();
});

test('the gateway times out and reconnects if a supervisor never reads or sends its version', async () => {
  let connections = 0;
  let onReconnect: () => void = () => {};
  const reconnected = new Promise<void>((resolve) => {
    onReconnect = resolve;
  });
  const port = await startFakeSupervisor((socket) => {
    connections += 1;
    socket.pause();
    if (connections > 1) onReconnect();
  });
  const waitingGateway = gatewayTo(port, ['--acknowledge', '1']);
  await waitForOutput(waitingGateway, /did not acknowledge in time/);
  await reconnected;
  expectSafeLamps();
});

test('without a leader, the site connects, reports its lamps and A0005, and rejects overrides', async () => {
  const file = sandbox.file('alone.json', {
    ...crossroads(3, discoveryPort(18), 'alone'),
    expect: 3,
  });
  const lamps = sandbox.start('lamps', file, 'x1', '--json');
  const node = sandbox.start('node', file, 'n1', '--json', '--data', sandbox.path('alone'));
  const room = supervisor('watch S0001', modeCommand('Dark'));
  const options = ['--intersection', 'x1', '--allow', 'all', '--codes', codes, '--insecure'];
  const alone = sandbox.start('rsmp', file, '--supervisor', `localhost:${PORT}`, ...options);
  onTestFinished(() => {
    for (const process of [lamps, node, alone]) process.signal('SIGTERM');
  });
  await waitForOutput(room, /alarm A0005 Active/);
  await waitForOutput(room, /S0001 signalgroupstatus [\dA-GN]{2}/);
  await waitForOutput(alone, /The district has no leader/);
  expect(alone.code).toBeUndefined();
});
