/** Tests what the web UI's server reveals of the contexts of real nodes that have keys. */
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import WebSocket from 'ws';
import { FEED_MACHINES } from '../../actors/district/observability/live-feed.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { feedSocket } from '../../runtime/district/live-feed/feed-address.ts';
import { readMachines } from '../../runtime/district/live-feed/feed-machines.ts';
import { type ContextRequest, STREAM_PATH } from '../../visualizer/model/stream-messages.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const listSecrets = (): string[] =>
  readdirSync(sandbox.folder)
    .filter((name) => name.endsWith('.key'))
    .flatMap((name) => [
      ...readFileSync(sandbox.path(name), 'utf8').matchAll(/"(?:private|secret)": ?"(.+?)"/g),
    ])
    .map(([, secret = '']) => secret);

const connect = async (url: string) => {
  const socket = new WebSocket(`ws://${new URL(url).host}${STREAM_PATH}`);
  await once(socket, 'open');
  return (node: string, machine: string): Promise<unknown> => {
    const request: ContextRequest = { kind: 'readContext', ticket: 1, node, machine };
    socket.send(JSON.stringify(request));
    return new Promise((resolve) =>
      socket.on('message', (data) => {
        const { kind, ticket: _, ...reply } = JSON.parse(String(data));
        if (kind === 'context') resolve(reply);
      }),
    );
  };
};

test.each([
  ['a shared key', [['key', 'admin.key']]],
  [
    'keys of their own',
    [
      ['key', 'init', 'district.json'],
      ['key', 'add', 'district.json', '--all-boards', '--offline', '--key-file', 'admin.key'],
    ],
  ],
])(
  'under up, the contexts of nodes with %s can be read, and hold no secret',
  async (_, commands) => {
    const file = sandbox.file('district.json', crossroads(1, discoveryPort(0)));
    for (const command of commands) expect(await sandbox.start(...command).ended()).toBe(0);
    const up = sandbox.start('up', file, '--json', '--page-port', '0', '--key-file', 'admin.key');
    const ask = await connect(
      await up.until('the URL', () => /Web UI: (\S+)/.exec(up.stderr)?.[1]),
    );
    await up.fact('enrolment.enrolled');

    expect(await ask('n1', 'election')).toMatchObject({ context: { id: 'n1', leader: 'n1' } });
    expect(await ask('n1', 'wire')).toEqual({});
    expect(await ask('../n1', 'election')).toEqual({ problem: 'the district has no such node' });

    const machines = await readMachines(feedSocket(readDistrict(file), 'n1'));
    expect([...machines.keys()]).toEqual(FEED_MACHINES);
    const text = JSON.stringify([...machines]);
    expect(text).not.toMatch(/"omitted"|"type":"Buffer"/);
    const secrets = listSecrets();
    expect(secrets.length).toBeGreaterThan(1);
    for (const secret of secrets) {
      for (const encoding of ['base64url', 'base64', 'hex'] as const)
        expect(text).not.toContain(Buffer.from(secret, 'base64url').toString(encoding));
    }
  },
);
