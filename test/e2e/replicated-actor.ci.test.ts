/** Tests the built package's replicated actor in three real processes, with stores on disk. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { build } from 'rolldown';
import { expect, onTestFinished, test } from 'vitest';
import { createKeys } from '../../runtime/district/keys/administration/shared-key-creation.ts';
import { InspectorServer } from '../../visualizer/inspector/server.ts';
import { blocksOf } from '../docs/blocks.ts';
import { discoveryPort, firstNodePort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';
import { History, type Request } from '../runtime/replicated-actor/counter-and-queue.ts';
import { ROOT } from '../source-text.ts';

const IDS = ['a', 'b', 'c'];
const WAIT = { timeout: 120_000 };

const createFolder = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-replicated-'));
  onTestFinished(() => removeFolder(folder));
  return folder;
};

const kill = async (child: ChildProcess | undefined) => {
  if (child?.kill('SIGKILL')) await once(child, 'exit');
};

const run = (program: string, argument: string) => {
  const args = ['--input-type=module', '--eval', program, 'program', argument];
  const child = spawn(process.execPath, args, { cwd: ROOT, stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdin.on('error', () => {});
  onTestFinished(() => kill(child));
  return { child, lines: createInterface({ input: child.stdout }) };
};

const { output } = await build({
  input: join(ROOT, 'test/runtime/replicated-actor/counter-and-queue.ts'),
  external: ['xstate'],
  write: false,
});

/** Performs the request in each line of its input, and prints the response. */
const SERVER = `
  import { createInterface } from 'node:readline';
  import { commit, readCurrent, replicate } from 'greenwave/cluster';
  import { createActor } from 'xstate';
  ${output[0].code}
  const input = { ...JSON.parse(process.argv[2]), onError: () => {} };
  const actor = createActor(replicate(counterAndQueue), { input }).start();
  const options = { timeoutMs: Infinity };
  createInterface({ input: process.stdin }).on('line', async (line) => {
    const event = JSON.parse(line);
    const sent = isRead(event) ? readCurrent(actor, options) : commit(actor, event, options);
    const { context, replication } = await sent;
    console.log(JSON.stringify([event.client, readResponse(event, context), replication.leader]));
  });`;

test('with a key and seed peers, the histories are linearizable under SIGKILL and SIGSTOP', {
  tags: 'posix',
}, async () => {
  const folder = createFolder();
  const keyFile = join(folder, 'cluster.key');
  createKeys(keyFile, false);
  const history = new History();
  const members = new Map<string, { child: ChildProcess; responses: number }>();
  let leader = '';
  let startCount = 0;
  const start = (id: string) => {
    const input = {
      cluster: 'histories',
      id,
      data: join(folder, id),
      expect: 3,
      keyFile,
      peers: ['127.0.0.1'],
      discovery: { port: discoveryPort(0), tcpPort: firstNodePort },
    };
    const { child, lines } = run(SERVER, JSON.stringify(input));
    const member = { child, responses: 0 };
    const pending = new Map<string, (output: unknown) => void>();
    const call = (client: string, request: Request = history.draw(Math.random())) => {
      pending.set(client, history.call(request));
      child.stdin.write(`${JSON.stringify({ ...request, client })}\n`);
    };
    lines.on('line', async (line) => {
      const [client, response, currentLeader] = JSON.parse(line);
      pending.get(client)?.(response);
      leader = currentLeader ?? leader;
      member.responses += 1;
      await sleep(20 * Math.random());
      if (child.signalCode === null) call(client);
    });
    startCount += 1;
    for (const name of ['x', 'y']) call(`${startCount}${name}`);
    members.set(id, member);
  };
  const awaitResponses = async (ids = IDS) => {
    for (const member of ids.map((id) => members.get(id))) {
      const target = (member?.responses ?? 0) + 30;
      await expect.poll(() => member?.responses, WAIT).toBeGreaterThan(target);
    }
  };
  const killAll = (ids: string[]) => Promise.all(ids.map((id) => kill(members.get(id)?.child)));
  for (const id of IDS) start(id);
  for (let round = 0; round < 2; round += 1) {
    await awaitResponses();
    const frozen = leader;
    members.get(frozen)?.child.kill('SIGSTOP');
    await awaitResponses(IDS.filter((id) => id !== frozen));
    members.get(frozen)?.child.kill('SIGCONT');
    await awaitResponses();
    const killed = leader;
    await killAll([killed]);
    await awaitResponses(IDS.filter((id) => id !== killed));
    start(killed);
  }
  await awaitResponses();
  await killAll(IDS);
  for (const id of IDS) start(id);
  await awaitResponses();
  await killAll(IDS);
  expect(history.listViolations()).toEqual([]);
});

test("the manual's counter survives its leader, and the inspector shows who leads", async () => {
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
  const inspector = `createInspector({ url: 'ws://127.0.0.1:${await server.listen(0)}' })`;
  const discovery = JSON.stringify({ port: discoveryPort(1), tcpPort: firstNodePort });
  const [example = ''] = blocksOf('docs/reference/replicated-actor.md', 'js');
  const program = `import { createInspector } from 'greenwave/inspect';\n${example}`
    .replace('`data/', `${JSON.stringify(createFolder())} + \`/`)
    .replace('expect: 3', `expect: 3, discovery: ${discovery}`)
    .replace('{ input }', `{ input, inspect: ${inspector} }`);
  const printed: string[] = [];
  const members = new Map(IDS.map((id) => [id, run(program, id)]));
  for (const { lines } of members.values()) lines.on('line', (line) => printed.push(line));
  await expect.poll(() => printed.at(-1), WAIT).toMatch(/^\d+, led by [abc]$/);
  const [before = '', leader = ''] = printed.at(-1)?.split(', led by ') ?? [];
  await expect.poll(() => texts.join(), WAIT).toContain(`"replication":{"leader":"${leader}"`);
  expect(texts.join()).toContain(String.raw`\"on\":{\"add\"`);
  await kill(members.get(leader)?.child);
  const successor = new RegExp(`led by (?!${leader})[abc]$`);
  await expect.poll(() => printed.at(-1), WAIT).toMatch(successor);
  expect(Number.parseInt(printed.at(-1) ?? '', 10)).toBeGreaterThan(Number(before));
});
