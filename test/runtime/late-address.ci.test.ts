/** Tests the transport of a node whose host gets its address late. */
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { withLateAddress } from '../../runtime/district/late-address.ts';

const isAssigned = vi.fn<() => Promise<boolean>>();
const setAssigned = (value: boolean) => void isAssigned.mockReset().mockResolvedValue(value);
const waitUntil = (condition: () => boolean) => vi.waitUntil(condition, 30_000);
beforeEach(() => setAssigned(false));

const address = { host: '127.0.0.1', port: 6000 };
const bytes = new Uint8Array(1);

const setUp = ({ runsCutOff = true, port = address.port } = {}) => {
  const real = {
    address: { ...address, port },
    sendAll: vi.fn(),
    sendOne: vi.fn(),
    close: vi.fn(async () => {}),
  };
  const open = vi.fn(async () => real);
  const wait = new AbortController();
  onTestFinished(() => wait.abort());
  const callbacks = { onAddressTaken: vi.fn(), report: vi.fn() };
  const handlers = { heard: vi.fn(), lost: vi.fn(), troubled: vi.fn() };
  const options = { address, runsCutOff, isAssigned, signal: wait.signal, ...callbacks };
  const opening = withLateAddress({ open }, options).open(handlers);
  return { real, open, opening, wait, ...callbacks, ...handlers };
};

test('a cut-off node loses its messages until the address appears, and reports that once', async () => {
  const { real, opening, lost, report } = setUp();
  const port = await opening;
  port.sendOne(address, bytes);
  await waitUntil(() => isAssigned.mock.calls.length >= 3);
  expect([lost.mock.calls, report.mock.calls.length]).toEqual([[[address, 'unreachable']], 1]);
  setAssigned(true);
  await waitUntil(() => report.mock.calls.length === 2);
  port.sendAll(bytes);
  await port.close();
  expect([real.sendAll, real.close].map(({ mock }) => mock.calls.length)).toEqual([1, 1]);
});

test('a cut-off node restarts if it cannot have the port that it announces', async () => {
  const { real, opening, onAddressTaken } = setUp({ port: 6001 });
  await opening;
  setAssigned(true);
  await waitUntil(() => onAddressTaken.mock.calls.length === 1);
  expect(real.close).toHaveBeenCalled();
});

test('any other node opens its transport only with the address, at any port', async () => {
  const { real, open, opening, report } = setUp({ runsCutOff: false, port: 6001 });
  await waitUntil(() => report.mock.calls.length === 1);
  expect(open).not.toHaveBeenCalled();
  setAssigned(true);
  expect(await opening).toBe(real);
});

test('another failure of the transport is not tried again', async () => {
  setAssigned(true);
  const { open, opening } = setUp();
  open.mockRejectedValue(new Error('all TCP ports are in use'));
  await expect(opening).rejects.toThrow('in use');
});
