/** Tests that an input override takes effect on a node's lamps and is reported to observers. */
import { expect, test } from 'vitest';
import type { InboundMessageOf } from '../../protocol/district/events/event.ts';
import type { Order } from '../../protocol/district/log/operator-orders.ts';
import { TestDistrict } from './test-district.ts';

test('a preempt input that is forced on holds its green until the override ends, and observers see the override and the lamps', async () => {
  const town = new TestDistrict(1);
  const { node, lines } = await town.open('n1');
  const watcher = await town.open('watcher', { isObserver: true });
  const reports: InboundMessageOf<'node.alarms'>[] = [];
  watcher.node.watch((event) => {
    const { type } = event as { type: string };
    if (type === 'node.alarms') reports.push(event as unknown as InboundMessageOf<'node.alarms'>);
  });
  await town.advance(30_000);
  const untilMs = town.clock.now() + 120_000;
  const order: Order = { intersection: 'x1', order: 'input', of: 'preempt:b', on: true, untilMs };
  await Promise.all([node.propose({ kind: 'order.give', ...order }), town.advance(60_000)]);
  watcher.node.survey(1_000, { alarms: true });
  await town.advance(1_000);
  expect(reports.at(-1)).toMatchObject({ orders: [order], lamps: { a: 'red', b: 'green' } });
  await town.advance(100_000);
  watcher.node.survey(1_000, { alarms: true });
  await town.advance(1_000);
  expect(reports.at(-1)).not.toHaveProperty('orders');
  const inputs = lines.flatMap((line) =>
    line.kind === 'fact' && line.event.type === 'lamps.input' ? [line] : [],
  );
  expect(inputs.map(({ event }) => event)).toMatchObject([
    { group: 'b', active: true },
    { group: 'b', active: false },
  ]);
  expect(Math.abs((inputs[1]?.t ?? 0) - untilMs)).toBeLessThan(1_000);
  const modes = lines.flatMap((line) =>
    line.kind === 'fact' && line.event.type === 'phases.changed' && line.t > untilMs
      ? [line.event.mode]
      : [],
  );
  expect(modes.length).toBeGreaterThan(1);
  expect(modes).not.toContain('preempted');
  expect(town.safetyChecker.verdict().unsafe).toEqual([]);
});
