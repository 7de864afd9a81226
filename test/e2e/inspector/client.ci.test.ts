/** Tests the built `greenwave/inspect` in programs of their own: how they end, and what arrives. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { type WebSocket, WebSocketServer } from 'ws';
import { InspectorServer } from '../../../visualizer/inspector/server.ts';
import { GREETING } from '../../../xstate-tools/inspector-client/messages.ts';
import { nextPort } from '../../ports.ts';
import { ROOT } from '../../source-text.ts';
import { Sandbox } from '../processes.ts';

const startInspector = async (port = 0) => {
  const texts: string[] = [];
  const server = new InspectorServer({
    frame: new URL('http://127.0.0.1'),
    acceptsApplications: true,
    applicationListener: {
      onMessage: (_, message) => texts.push(JSON.stringify(message)),
      onClose: () => {},
    },
    onEvent: () => {},
  });
  onTestFinished(() => server.close());
  const expectText = (text: string) =>
    expect.poll(() => texts.some((one) => one.includes(text))).toBe(true);
  return { port: await server.listen(port), texts, expectText, close: () => server.close() };
};

/** Set `INSPECT_RUNTIME` to the path of Bun to test that instead. */
const start = (port: number, code: string) => {
  const program = `
    import { createInspector } from 'greenwave/inspect';
    import { assign, createActor, createMachine, fromCallback } from 'xstate';
    const inspect = createInspector({ url: 'ws://127.0.0.1:${port}' });
    const fail = () => { throw new Error('broken'); };
    const start = (config) => createActor(createMachine(config), { inspect }).start();
    const states = { closed: { on: { open: 'open', fail: { actions: fail } } }, open: {} };
    const door = start({ id: 'door', initial: 'closed', states });
    ${code}`;
  const runtime = process.env['INSPECT_RUNTIME'] ?? process.execPath;
  const child = spawn(runtime, ['--input-type=module', '--eval', program], { cwd: ROOT });
  onTestFinished(() => void child.kill('SIGKILL'));
  return { child, exitCode: once(child, 'close').then(([code]) => code) };
};

test('a program that ends at once sends its events, in frames of every size', async () => {
  const { port, expectText } = await startInspector();
  const code = "start({ description: 'ä'.repeat(70_000) + '!' }); door.send({ type: 'open' });";
  expect(await start(port, code).exitCode).toBe(0);
  await expectText('ää!');
  await expectText('"value":"open"');
});

test('the client uses no fake timer of the program', async () => {
  const { port, expectText } = await startInspector();
  const code = `
    globalThis.setTimeout = globalThis.setInterval = () => process.exit(3);
    const other = createInspector({ url: 'ws://localhost:${port}' });
    createActor(createMachine({ id: 'faked' }), { inspect: other }).start();`;
  expect(await start(port, code).exitCode).toBe(0);
  await expectText('faked');
});

test('a failing root ends the process after its error was sent, and a handled error does not', async () => {
  const { port, expectText } = await startInspector();
  const failing = start(port, "process.stdin.once('data', () => door.send({ type: 'fail' }));");
  await expectText('"value":"closed"');
  failing.child.stdin.write('\n');
  expect(await failing.exitCode).toBe(1);
  await expectText('Error: broken');
  const handled = 'start({ invoke: { src: fromCallback(fail), onError: {} } });';
  expect(await start(port, handled).exitCode).toBe(0);
});

test.each([
  ['an action throws', "door.send({ type: 'fail' });", 1],
  ['a context throws', 'start({ context: fail });', 1],
  [
    'its observer exits',
    "door.subscribe({ error: () => process.exit(5) }); door.send({ type: 'fail' });",
    5,
  ],
  [
    'a burst has filled the queue',
    "for (let k = 0; k < 600; k += 1) door.send({ type: 'x', text: 'x'.repeat(9_000) }); door.send({ type: 'fail' });",
    1,
  ],
])('the error arrives before the first connection if %s', async (_, code, exitCode) => {
  const { port, expectText, texts } = await startInspector();
  const late = 'setTimeout(() => process.exit(9), 20);';
  expect(await start(port, code + late).exitCode).toBe(exitCode);
  await expectText('broken');
  expect(texts.filter((text) => text.includes('"name":"door"'))).toHaveLength(1);
});

const acceptHandshake = (request: string): string => {
  const key = /Sec-WebSocket-Key: (\S+)/.exec(request)?.[1];
  const accept = createHash('sha1')
    .update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`)
    .digest('base64');
  return `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`;
};
const toFrame = (text: string): string => String.fromCharCode(0x81, text.length) + text;
const greet = (request: string): string => acceptHandshake(request) + toFrame(GREETING);

/** Starts a server that passes each connection to `respond` once its request has arrived. */
const startServer = async (respond: (socket: Socket, request: string) => void) => {
  const server = createServer({ noDelay: true }, (socket) => {
    onTestFinished(() => void socket.destroy());
    socket.on('error', () => {}).once('data', (request) => respond(socket, String(request)));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
};

test.each([
  ['never answers', () => ''],
  ['never greets', acceptHandshake],
  ['stops reading', greet],
])('a program ends although its inspector %s', async (_, respond) => {
  const port = await startServer((socket, request) =>
    socket.pause().write(respond(request), 'latin1'),
  );
  const code =
    "for (let k = 0; k < 600; k += 1) door.send({ type: 'x', text: 'x'.repeat(9_000) });";
  expect(await start(port, code).exitCode).toBe(0);
});

test('a program that idles stays connected to a busy inspector, which then gets every event', async () => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  const events = new Set<string>();
  const connections: WebSocket[] = [];
  server.on('connection', (socket) => {
    connections.push(socket);
    socket.on('message', (data) => events.add(/"type":"x\d+"/.exec(String(data))?.[0] ?? ''));
    socket.send(GREETING);
    socket.pause();
  });
  // The 6 MB exceed the kernel's buffers, and the program idles for longer than it would linger.
  const code = `
    for (let k = 0; k < 600; k += 1) door.send({ type: 'x' + k, text: 'x'.repeat(4_900) });
    setTimeout(console.log, 2_000);
    process.stdin.resume();`;
  await once(start((server.address() as AddressInfo).port, code).child.stdout, 'data');
  connections[0]?.resume();
  await expect.poll(() => events.has('"type":"x599"'), { timeout: 20_000 }).toBe(true);
  expect([...events].filter(Boolean)).toHaveLength(600);
  expect(connections).toHaveLength(1);
});

test.each([
  ['nothing', 'does not greet', acceptHandshake],
  [
    'nothing',
    'sends another message',
    (request: string) => acceptHandshake(request) + toFrame('hi'),
  ],
  ['nothing', 'has a wrong Sec-WebSocket-Accept', () => greet('')],
  [
    'nothing',
    'omits Upgrade',
    (request: string) => greet(request).replace('Upgrade: websocket\r\n', ''),
  ],
  ['actors', 'greets as the inspector', greet],
])('the client sends %s to a server that %s, in two packets', async (expected, _, respond) => {
  let bytes = 0;
  let closed: Promise<unknown> | undefined;
  const port = await startServer((socket, request) => {
    closed ??= new Promise((resolve) => socket.once('close', resolve));
    socket.on('data', ({ length }) => {
      bytes += length;
    });
    const response = respond(request);
    socket.write(response.slice(0, 20), 'latin1');
    setTimeout(() => socket.write(response.slice(20), 'latin1'), 20);
  });
  expect(await start(port, 'setTimeout(() => {}, 1_000);').exitCode).toBe(0);
  expect(closed).toBeDefined();
  await closed;
  expect(bytes > 0 ? 'actors' : 'nothing').toBe(expected);
});

test.each([
  ['never answers', () => ''],
  ['sends another greeting', (request: string) => acceptHandshake(request) + toFrame('hi')],
])(
  'a program that fails at its start ends, and sends nothing to a server that %s',
  async (_, respond) => {
    let bytes = 0;
    const port = await startServer((socket, request) => {
      socket.on('data', ({ length }) => {
        bytes += length;
      });
      socket.write(respond(request), 'latin1');
    });
    expect(await start(port, 'fail();').exitCode).toBe(1);
    expect(bytes).toBe(0);
  },
);

test('redacted fields leave the program in no context, event, input, output or error', async () => {
  const { port, expectText, texts } = await startInspector();
  const code = `
    createInspector({ url: 'ws://127.0.0.1:${port}', redact: ['Token', 'type'] });
    const data = { user: 'ann', users: [{ token: 'SECRET' }], headers: new Map([['TOKEN', 'SECRET']]) };
    const reject = () => { throw Object.assign(new Error('denied'), data); };
    const actor = start({
      context: data,
      invoke: { src: fromCallback(reject), input: () => data, onError: {} },
      initial: 'a',
      states: { a: { on: { login: 'token' } }, token: { type: 'final' } },
      output: () => data,
    });
    actor.send({ type: 'login', ...data });`;
  expect(await start(port, code).exitCode).toBe(0);
  await expectText('"status":"done","value":"token"');
  await expectText('"type":"login","user":"ann"');
  await expectText('Error: denied');
  expect(texts.join()).not.toContain('SECRET');
  expect(
    await start(port, `createInspector({ url: 'ws://127.0.0.1:${port}', redact: 'token' });`)
      .exitCode,
  ).toBe(1);
});

test('the machines of a member show no redacted field, although they hold it as JSON text', async () => {
  const { port, expectText, texts } = await startInspector();
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  const discovery = { port: nextPort(), tcpPort: nextPort() };
  const input = { cluster: 'vault', id: 'a', data: sandbox.folder, expect: 1, discovery };
  const code = `
    import { commit, replicate } from 'greenwave/cluster';
    createInspector({ url: 'ws://127.0.0.1:${port}', redact: ['token'] });
    const login = { actions: assign({ token: ({ event }) => event.token }) };
    const logic = replicate(createMachine({ context: {}, on: { login } }));
    const actor = createActor(logic, { input: { ...${JSON.stringify(input)}, inspect }, inspect });
    await commit(actor.start(), { type: 'login', user: 'ann', token: 'SECRET' });
    door.send({ type: 'open' });
    actor.stop();`;
  expect(await start(port, code).exitCode).toBe(0);
  for (const name of ['sender', 'primary', 'memberRole', 'node'])
    await expectText(`"name":"${name}"`);
  await expectText('"type":"login","user":"ann"');
  await expectText('"value":"open"');
  expect(texts.filter((text) => text.includes('SECRET'))).toEqual([]);
});

test('a program connects to an inspector that starts later, and again after its restart', async () => {
  const port = nextPort();
  const { child } = start(
    port,
    "door.send({ type: 'open' }); setTimeout(console.log, 100); process.stdin.resume();",
  );
  await once(child.stdout, 'data');
  for (let round = 0; round < 2; round += 1) {
    const { expectText, close } = await startInspector(port);
    await expectText('"value":"open"');
    close();
  }
});
