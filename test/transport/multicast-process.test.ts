/** The periodic check of a multicast membership, where the runtime's error codes are not Linux's. */
import { Socket } from 'node:dgram';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { REJOIN_INTERVAL_MS } from '../../transport/limits.ts';
import { Multicast } from '../../transport/sockets/multicast.ts';
import { nextPort } from '../ports.ts';

const fail = () => {
  throw Object.assign(new Error('EINVAL'), { code: 'EINVAL' });
};

/** Opens a socket whose repeated joins fail as they do under Deno, and runs one check. */
const pollOnce = async (beforePoll = () => {}): Promise<string[]> => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const messages: string[] = [];
  const multicast = await Multicast.open({
    group: { host: '239.255.255.250', port: nextPort() },
    interface: '127.0.0.1',
    ttl: 0,
    onMessage: () => {},
    onStatusChange: (message) => messages.push(message),
  });
  onTestFinished(() => multicast.close());
  const join = vi.spyOn(Socket.prototype, 'addMembership').mockImplementation(fail);
  beforePoll();
  await vi.advanceTimersByTimeAsync(REJOIN_INTERVAL_MS);
  expect(join).toHaveBeenCalledOnce();
  return messages;
};

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test('EINVAL from a repeated join is no failure', { tags: 'linux' }, async () => {
  expect(await pollOnce()).toEqual([]);
});

test('a missing interface is a failure, even if it has the same code', {
  tags: 'linux',
}, async () => {
  const removeInterface = () =>
    void vi.spyOn(Socket.prototype, 'setMulticastInterface').mockImplementation(fail);
  expect(await pollOnce(removeInterface)).toEqual([expect.stringContaining('failed (EINVAL)')]);
});
