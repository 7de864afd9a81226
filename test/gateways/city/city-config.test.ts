/** Tests `greenwave city-config` without servers. `test/e2e/city` runs servers from its files. */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runCityConfig } from '../../../cli/commands/city-config.ts';
import { readLogin } from '../../../gateways/city/client/credentials.ts';
import { crossroads } from '../../e2e/crossroads.ts';
import { Sandbox } from '../../e2e/processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const configure = (names: readonly string[], more: object = {}): string => {
  const files = names.map((name, k) => sandbox.file(`${k}.json`, crossroads(1, 5007, name)));
  const addresses = { hub: 'hub.example', listen: '0.0.0.0', port: 4222, leafPort: 7422 };
  const options = {
    ...addresses,
    storeDir: '/var/lib/nats',
    output: sandbox.path('out'),
    insecure: true,
    ...more,
  };
  let printed = '';
  const write = (text: string) => {
    printed += text;
  };
  runCityConfig(files, options, { writeResult: write, writeMessage: write });
  return printed;
};
const read = (path: string) => readFileSync(sandbox.path(`out/${path}`), 'utf8');

test('adding a district leaves the files of the others unchanged, and a removed one is reported', () => {
  configure(['north', 'west']);
  const before = read('districts/north/nats-server.conf');
  expect(configure(['south', 'north'], { force: true })).toMatch(
    /no longer accepts the district of .*west/,
  );
  expect(read('districts/north/nats-server.conf')).toBe(before);
  expect(read('centre/nats-server.conf')).toContain('user: "south"');
  expect(read('centre/nats-server.conf')).not.toContain('west');
});

test('a password is private to its hosts and is never printed', { tags: 'posix' }, () => {
  const printed = configure(['north', 'south']) + configure(['north', 'south'], { json: true });
  const { password } = readLogin(sandbox.path('out/passwords/north.creds'));
  expect(read('districts/north/nats-server.conf')).toContain(password);
  expect(read('districts/south/nats-server.conf') + printed).not.toContain(password);
  expect(statSync(sandbox.path('out/centre/nats-server.conf')).mode & 0o077).toBe(0);
});

test.each([
  ['hub.example', '0.0.0.0', 'hub.example'],
  ['hub.example', '127.0.0.1', 'hub.example'],
  ['127.example', '127.0.0.1', '127.example'],
  ['127.0.0.1', '::', '::'],
])(
  'without TLS or --insecure, nothing is written for a hub %s that listens on %s',
  (hub, listen, exposed) => {
    expect(() => configure(['north'], { hub, listen, insecure: false })).toThrow(
      `passwords would reach the hub at ${exposed} unencrypted; add --tls-cert`,
    );
    expect(existsSync(sandbox.path('out'))).toBe(false);
  },
);

test.each([
  { tlsCert: '/hub.pem', tlsKey: '/hub.key' },
  { hub: 'localhost', listen: '127.0.0.1' },
  { hub: '::1', listen: '::1' },
])('a hub with %o needs no --insecure', (options) => {
  expect(configure(['north'], { ...options, insecure: false })).toContain(
    'Wrote the configuration',
  );
});

test('names that are special to NATS or systemd are escaped', () => {
  configure(['centre', 'old town.*', 'St John’s "$x"']);
  expect(read('districts/district-centre/nats-server.conf')).toContain('domain: "district-centre"');
  expect(read('districts/old_20town_2e_2a/nats-server.conf')).toContain('"old_20town_2e_2a"');
  expect(read('centre/nats-server.conf')).toContain('"greenwave.old=20town=2e=2a.summary"');
  expect(read('centre/centre.env')).toContain(
    `--districts=centre '--districts=old town.*' '--districts=St John’s \\"\\$x\\"'"`,
  );
});

const corridor = (name: string, ...districts: string[]) => ({ name, districts });

test.each([
  [['north', 'North'], {}, /0\.json and .*1\.json both get the NATS user North/],
  [['north'], { corridor: [corridor('a', 'nort')] }, /lists "nort", but the districts are north/],
  [['north'], { corridor: [corridor('a', 'north'), corridor('b', 'north')] }, /corridors a and b/],
  [['north'], { tlsCa: '/ca.pem' }, /needs both --tls-cert and --tls-key/],
  [['north'], { leafPort: 4222 }, /must differ/],
])('%j with %j is refused, and nothing is written', (names, options, message) => {
  expect(() => configure(names, options)).toThrow(message);
  expect(existsSync(sandbox.path('out'))).toBe(false);
});

test.each([
  ['Windows line ends and a comment', Buffer.from('# hub\r\nop:pä:ss\r\n\r\n')],
  ['a byte order mark', Buffer.from('\ufeffop:pä:ss')],
  ['UTF-16', Buffer.from('\ufeffop:pä:ss\r\n', 'utf16le')],
])('a password file with %s is read', (_, bytes) => {
  writeFileSync(sandbox.path('op.creds'), bytes);
  expect(readLogin(sandbox.path('op.creds'))).toEqual({ user: 'op', password: 'pä:ss' });
});
