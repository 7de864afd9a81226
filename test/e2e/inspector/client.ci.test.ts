/** Tests the built `greenwave/inspect` in programs of their own: how they end, and what arrives. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { InspectorServer } from '../../../visualizer/inspector/server.ts';
import { nextPort } from '../../ports.ts';
import { ROOT } from '../../source-text.ts';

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
  return { port: await server.listen(port), expectText, close: () => server.close() };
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
  ['never answers', ''],
  ['stops reading', 'HTTP/1.1 101 Switching Protocols\r\n\r\n'],
])('a program ends although its inspector %s', async (_, response) => {
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    onTestFinished(() => void socket.destroy());
    socket.on('error', () => {}).write(response);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const code =
    "for (let k = 0; k < 600; k += 1) door.send({ type: 'x', text: 'x'.repeat(9_000) });";
  expect(await start((server.address() as AddressInfo).port, code).exitCode).toBe(0);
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
