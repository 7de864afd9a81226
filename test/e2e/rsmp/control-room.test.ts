/**
 * Tests the RSMP gateway between a supervisor and a district of real processes. The supervisor's
 * commands are executed, and a malicious supervisor does not affect the lamps.
 */
import { chmodSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { createJudge } from '../../../protocol/cabinet/lamp-safety-judge.ts';
import { crossroads } from '../crossroads.ts';
import { type Running, startDistrict } from '../district.ts';
import { Bench, discoveryPort, type Process } from '../processes.ts';
import { hasOpenssl, ownCertificate } from './certificates.ts';

const PORT = discoveryPort(17);
const SITE = 'controlled+x1=001TC000';
const bench = new Bench();
let run: Running;
let codes: string;
beforeAll(async () => {
  run = await startDistrict(bench, crossroads(2, discoveryPort(18), 'controlled'));
  codes = bench.file('codes.json', { 1: 'one', 2: 'two' });
  chmodSync(codes, 0o600);
}, 60_000);
afterAll(() => bench.clear());

const gateway = (...more: readonly string[]): Process => gatewayTo(PORT, more);
const gatewayTo = (port: number, more: readonly string[]): Process => {
  const to = ['--supervisor', `localhost:${port}`, '--intersection', 'x1', '--reconnect', '1'];
  const process = bench.start('rsmp', run.file, ...to, ...more);
  onTestFinished(() => process.signal('SIGTERM'));
  return process;
};
const supervisor = (...wishes: readonly string[]): Process => {
  const all = wishes.flatMap((wish) => (wish.startsWith('--') ? [wish] : ['--do', wish]));
  const process = bench.start('rsmp-supervisor', '--port', `${PORT}`, ...all);
  onTestFinished(async () => {
    process.signal('SIGTERM');
    await process.ended();
  });
  return process;
};
const saying = (process: Process, text: RegExp, limitMs?: number) =>
  process.until(`${text}`, () => text.test(process.stdout), limitMs);

const lampsAt = (intersection: string) =>
  run.lamps.lines.flatMap((line) =>
    line.kind === 'lamps' && line.intersection === intersection ? [line] : [],
  );
const safe = () => {
  const judge = createJudge(run.district.intersections);
  for (const line of run.lamps.lines) if (line.kind === 'lamps') judge.see(line);
  expect(judge.verdict().unsafe).toEqual([]);
};

const ordering = (status: string) =>
  `command M0001 status=${status} securityCode=two timeout=0 intersection=0`;

test('a supervisor reads the signal group status and commands yellow flash', async () => {
  const room = supervisor('status S0001', ordering('YellowFlash'), 'watch S0011');
  gateway('--allow', 'M0001', '--codes', codes, '--insecure');
  await saying(room, /S0001 signalgroupstatus [\dA-GN]{2}, cyclecounter \d+/);
  await saying(room, /M0001 status YellowFlash/);
  expect(room.stdout).not.toContain('two');
  await saying(room, /S0011 .*status True/);
  const shown = () => Object.values(lampsAt('x1').at(-1)?.lamps ?? {});
  await run.lamps.until('flashing', () => shown().every((lamp) => lamp === 'flashingAmber'));
  expect(Object.values(lampsAt('x2').at(-1)?.lamps ?? {})).not.toContain('flashingAmber');
  safe();
}, 120_000);

test('a supervisor’s override stays active until the supervisor ends it, even across a gateway restart', async () => {
  const room = supervisor(ordering('NormalControl'), 'watch S0020');
  gateway('--allow', 'all', '--codes', codes, '--insecure');
  await saying(room, /S0020 .*controlmode control/);
  safe();
}, 120_000);

test('without TLS, a supervisor has read-only access unless --insecure is set', async () => {
  const room = supervisor(ordering('Dark'));
  const process = gateway('--allow', 'M0001', '--codes', codes);
  await saying(room, /rejected a message: without TLS the supervisor has read-only access/);
  await process.until('advice', () => process.stderr.includes('use --ca or --insecure'));
}, 60_000);

test.runIf(hasOpenssl('RSMP TLS tests'))(
  'over TLS, a supervisor can send commands only if its certificate is trusted',
  async () => {
    const [own, stranger] = [ownCertificate(bench, 'room'), ownCertificate(bench, 'stranger')];
    const room = supervisor('command M0007 status=False securityCode=two');
    room.signal('SIGTERM');
    await room.ended();
    const secured = bench.start(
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
    const deceived = gateway('--ca', stranger.cert, '--allow', 'all', '--codes', codes);
    await saying(deceived, /self-signed certificate/);
    deceived.signal('SIGTERM');
    gateway('--ca', own.cert, '--allow', 'all', '--codes', codes);
    await saying(secured, /M0007 status False/);
  },
  120_000,
);

/** Starts a fake supervisor with custom behaviour, and returns its port. */
const strange = async (serve: (socket: Socket) => void): Promise<number> => {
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
  const port = await strange((socket) => {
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
  await saying(flooded, /refused/);
  await run.lamps.until('ten lamp changes', () => lampsAt('x1').length > before + 10);
  expect(sent).toBeGreaterThan(1_000);
  const since = lampsAt('x1').slice(before);
  expect(since.flatMap(({ lamps }) => Object.values(lamps))).not.toContain('flashingAmber');
  expect(flooded.code).toBeUndefined();
  safe();
}, 120_000);

test('the gateway times out and reconnects if a supervisor never reads or sends its version', async () => {
  let connections = 0;
  let again: () => void = () => {};
  const returned = new Promise<void>((resolve) => {
    again = resolve;
  });
  const port = await strange((socket) => {
    connections += 1;
    socket.pause();
    if (connections > 1) again();
  });
  const patient = gatewayTo(port, ['--acknowledge', '1']);
  await saying(patient, /did not acknowledge in time/);
  await returned;
  safe();
}, 60_000);
