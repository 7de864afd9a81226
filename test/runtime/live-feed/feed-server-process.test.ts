/** Tests the socket of the live feed: who may open it, and what happens to a slow client. */
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isListening } from '../../../cabinet/host/address.ts';
import { connectLocal } from '../../../platform/local-socket.ts';
import { serveFeed } from '../../../runtime/district/live-feed/feed-server.ts';

const WAIT = { timeout: 20_000 };

const serve = (prepare: (folder: string) => void = () => {}) => {
  const root = mkdtempSync(join(tmpdir(), 'feed-'));
  const path = join(root, 'private', 'n1.feed');
  prepare(dirname(path));
  const subscribers = new Set<(records: readonly string[]) => void>();
  const reports: string[] = [];
  const server = serveFeed({
    path,
    district: 'd',
    node: 'n1',
    report: (message) => reports.push(message),
    feed: {
      flush: () => {},
      subscribe: (send) => {
        subscribers.add(send);
        return () => subscribers.delete(send);
      },
    },
  });
  onTestFinished(() => {
    server.close();
    rmSync(root, { recursive: true });
  });
  return { path, subscribers, reports };
};

test('a client that stops reading is unsubscribed, and subscribed anew when it has caught up', async () => {
  const { path, subscribers } = serve();
  await expect.poll(() => isListening(path), WAIT).toBe(true);
  const client = connectLocal({ path });
  await once(client, 'readable');
  await expect.poll(() => subscribers.size, WAIT).toBe(1);
  const batch = ['x'.repeat(100_000)];
  for (let k = 0; k < 100; k += 1) for (const send of subscribers) send(batch);
  expect(subscribers.size).toBe(0);
  client.resume();
  await expect.poll(() => subscribers.size, WAIT).toBe(1);
  expect(client.bytesRead).toBeLessThan(3_000_000);
  client.destroy();
  await expect.poll(() => subscribers.size, WAIT).toBe(0);
});

test('a first batch that exceeds the backlog limit does not unsubscribe a client', async () => {
  const { path, subscribers } = serve();
  await expect.poll(() => isListening(path), WAIT).toBe(true);
  await once(connectLocal({ path }), 'readable');
  await expect.poll(() => subscribers.size, WAIT).toBe(1);
  for (const send of subscribers) send(['x'.repeat(5_000_000)]);
  expect(subscribers.size).toBe(1);
});

test('the feed is served only in a private directory', { tags: 'posix' }, async () => {
  const { path } = serve();
  expect(statSync(dirname(path)).mode & 0o077).toBe(0);
  const shared = serve((folder) => {
    mkdirSync(folder);
    chmodSync(folder, 0o755);
  });
  expect(shared.reports).toEqual([expect.stringContaining('inaccessible to others')]);
  expect(await isListening(shared.path)).toBe(false);
});
