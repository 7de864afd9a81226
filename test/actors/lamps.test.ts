/** Tests when a node may start sending commands to its lamp driver. */
import { expect, test } from 'vitest';
import { lan } from '../../protocol/cluster/timing.ts';
import { TestDistrict } from './test-district.ts';

test('a node sends no lamp commands until it has checked that no other node uses its id', async () => {
  const town = new TestDistrict(1);
  const shownMs: number[] = [];
  const open = (drop: boolean) =>
    town.open('n1', {
      lamps: (_, handlers) => {
        town.clock.setTimeout(() => handlers.ready({ boundMs: 0 }), 1);
        town.clock.setTimeout(() => handlers.shown({ a: 'red', b: 'red' }), 1);
        if (drop) town.clock.setTimeout(() => handlers.lost('gone'), 2);
        const show = () => void shownMs.push(town.clock.now());
        return { show, leave: () => {}, close: () => {} };
      },
    });
  const readyMs = ({ lines }: Awaited<ReturnType<typeof open>>) =>
    lines.flatMap((line) =>
      line.kind === 'fact' && line.event.type === 'lamps.ready' ? [line.t] : [],
    );
  const first = await open(false);
  const listensMs = 2 * lan().joinAnnounceMs;
  await town.advance(20_000);
  expect(readyMs(first)).toHaveLength(1);
  expect(readyMs(first)[0]).toBeGreaterThanOrEqual(listensMs);
  expect(shownMs[0]).toBeGreaterThan(listensMs);
  first.node.kill();
  // If the lamp driver disconnects while the node is still checking for a duplicate of its id, the
  // node does not report the driver as ready.
  const another = await open(true);
  await town.advance(20_000);
  expect(readyMs(another)).toEqual([]);
});

test.each([
  [
    'a node that stops during the duplicate id check does not release the lamps, because another node may control them',
    100,
    0,
  ],
  ['a node that stops after the duplicate id check releases the lamps', 5_000, 1],
])('%s', async (_, afterMs, leaves) => {
  const town = new TestDistrict(1);
  let left = 0;
  const { node } = await town.open('n1', {
    lamps: (_, handlers) => {
      town.clock.setTimeout(() => handlers.ready({ boundMs: 0 }), 1);
      const leave = () => {
        left += 1;
      };
      return { show: () => {}, leave, close: () => {} };
    },
  });
  await town.advance(afterMs);
  const stopped = node.stop();
  await town.advance(2_000);
  await stopped;
  expect(left).toBe(leaves);
});
