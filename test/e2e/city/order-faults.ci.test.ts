/**
 * Gives orders over NATS to a district of real processes while the operator's link fails or clock
 * is wrong, and between releases. Each exit code must agree with the district's history.
 */

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { HistoryEntry } from '../../../protocol/district/log/history.ts';
import { withAmberFlash } from '../../cabinet/amber-flash.ts';
import { listOperatorEntries } from '../../operator-entries.ts';
import { nextPort } from '../../ports.ts';
import { sized } from '../../size.ts';
import { crossroads } from '../crossroads.ts';
import { type RunningDistrict, startDistrict } from '../district.ts';
import { hasPreviousRelease, launchOptionsOf, type Release } from '../previous-release.ts';
import { discoveryPort, type LaunchOptions, type Process, Sandbox } from '../processes.ts';
import { hasNats, NatsServer } from './nats.ts';

const sandbox = new Sandbox();
let run: RunningDistrict;
let server: NatsServer;
let gateway: Process | undefined;

const startGateway = async (release: Release) => {
  gateway?.signal('SIGKILL');
  const args = ['city', run.file, '--nats', server.url, '--unsigned-orders'];
  const started = sandbox.launch(args, launchOptionsOf(release));
  gateway = started;
  await started.until('the district', () => /--unsigned-orders/.test(started.stdout));
};

const greenwave = async (args: readonly string[], options?: LaunchOptions, url = server.url) => {
  const process = sandbox.launch([...args, run.file, '--nats', url, '--json'], options);
  const code = await process.ended(200_000);
  return { code, stderr: process.stderr, json: () => JSON.parse(process.stdout) };
};
const readHistory = async (): Promise<HistoryEntry[]> =>
  listOperatorEntries((await greenwave(['history'])).json().history);

/** Opens a link that drops all bytes for `forMs`, from the moment that `trigger` says. */
const openFailingLink = async (trigger: 'nonce' | 'order' | 'commit', forMs: number) => {
  const port = nextPort();
  let cutMs: number | undefined;
  let orderInbox: string | undefined;
  const isCut = () => cutMs !== undefined && performance.now() - cutMs < forMs;
  const cut = () => {
    cutMs ??= performance.now();
  };
  const relay = createServer((near) => {
    const far = connect(Number(new URL(server.url).port), '127.0.0.1');
    near.on('data', (bytes) => {
      if (trigger === 'nonce' && bytes.includes('"about":"number"')) cut();
      if (!isCut()) far.write(bytes);
      orderInbox ??= /PUB greenwave\.north\.order (\S+)/.exec(String(bytes))?.[1];
      if (trigger === 'order' && orderInbox) cut();
    });
    far.on('data', (bytes) => {
      if (!isCut()) near.write(bytes);
      if (trigger === 'commit' && orderInbox && bytes.includes(orderInbox)) cut();
    });
    for (const socket of [near, far]) socket.on('error', () => {});
    near.on('close', () => far.destroy());
  });
  await once(relay.listen(port, '127.0.0.1').unref(), 'listening');
  return `nats://127.0.0.1:${port}`;
};

describe.skipIf(!hasNats('orders over a failing link'))('an order', { timeout: 400_000 }, () => {
  beforeAll(async () => {
    server = await NatsServer.open(sandbox);
    // A command of the previous release does not recognise the default red flash.
    run = await startDistrict(sandbox, withAmberFlash(crossroads(1, discoveryPort(24), 'north')));
    await startGateway('current');
  }, 120_000);
  afterAll(async () => {
    await server?.kill();
    await sandbox.clear();
  }, 120_000);

  test.each(
    (
      [
        ['order', 8_000, 0, 1],
        ['nonce', Number.POSITIVE_INFINITY, 2, 0],
        ['order', Number.POSITIVE_INFINITY, 5, 1],
        ['commit', Number.POSITIVE_INFINITY, 1, 1],
      ] as const
    ).slice(0, sized(1, Infinity)),
  )(
    'whose link fails at the %s for %d ms exits with %i, and is committed %i times',
    async (trigger, forMs, code, count) => {
      const user = `${trigger}-${forMs}`;
      const url = await openFailingLink(trigger, forMs);
      const result = await greenwave(['order', 'x1', 'dark', '--by', user], {}, url);
      console.log(`${user}: ${result.stderr}`);
      expect(result.code).toBe(code);
      expect((await readHistory()).filter(({ by }) => by.user === user)).toHaveLength(count);
      if (count > 0) expect((await greenwave(['order', 'x1', 'normal'])).code).toBe(0);
    },
  );

  test.each(sized([3_600_000], [-3_600_000, 3_600_000]))(
    'lasts its duration with a clock that is %i ms off',
    async (offMs) => {
      const script = `const now = Date.now; Date.now = () => now() + ${offMs};`;
      const flags = ['--require', sandbox.file('clock.cjs', script)];
      const startMs = Date.now();
      const { code, stderr } = await greenwave(['order', 'x1', 'flash', '--for', '10m'], { flags });
      expect([code, stderr]).toEqual([0, expect.stringContaining('the clock of this computer')]);
      const [{ forMs, untilMs }] = (await greenwave(['order'])).json().orders;
      expect(forMs).toBe(600_000);
      expect(Math.abs(untilMs - startMs - forMs)).toBeLessThan(30_000);
      expect((await greenwave(['order', 'x1', 'normal'])).code).toBe(0);
    },
  );

  test.skipIf(!hasPreviousRelease())(
    'passes between releases, and its author is recorded',
    async () => {
      const previous = launchOptionsOf('previous');
      expect((await greenwave(['order', 'x1', 'flash'], previous)).code).toBe(0);
      expect((await readHistory()).at(-1)).toMatchObject({
        kind: 'order.give',
        by: { via: 'nats' },
      });

      await startGateway('previous');
      expect((await greenwave(['status'])).code).toBe(0);
      expect((await greenwave(['order', 'x1', 'normal'])).code).toBe(0);
      expect((await greenwave(['order', '--all', 'dark', '--for', '1h', '--by', 'ann'])).code).toBe(
        0,
      );

      await startGateway('current');
      expect((await readHistory()).at(-1)).toMatchObject({ by: { user: 'ann', via: 'nats' } });
      run.lamps.signal('SIGKILL');
      await gateway?.until('an alarm', () => /no lamp driver/.test(gateway?.stdout ?? ''));
      for (const [user, options] of [
        ['bob', previous],
        ['eve', {}],
      ] as const) {
        expect((await greenwave(['acknowledge', 'x1', '--by', user], options)).code).toBe(0);
        const entries = (await readHistory()).filter(({ by }) => by.user === user);
        expect(entries).toMatchObject([{ text: 'alarms of x1 acknowledged', by: { via: 'nats' } }]);
      }
    },
  );
});
