/** Tests that an observer learns of the beginning and the end of every alarm. */
import { expect, test } from 'vitest';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import {
  AlarmWatch,
  type TimedAlarmChange,
} from '../../../runtime/district/operator/alarm-watch.ts';
import { TestDistrict } from '../../actors/test-district.ts';

test.each([
  ['pushed', true],
  ['polled afterwards', false],
])('a short alarm is reported once with its times if it is %s', async (_, alarmChanges) => {
  const town = new TestDistrict(1);
  const { node } = await town.open('n1');
  const watcher = await town.open('watcher', { isObserver: true });
  const watch = new AlarmWatch(town.clock.now);
  const changes: TimedAlarmChange[] = [];
  watcher.node.watch((emitted) => {
    const event = emitted as BusEvent;
    if (event.type === 'node.alarms') changes.push(...watch.record(event));
  });
  await town.advance(10_000);
  watcher.node.survey(10_000, { alarms: true, alarmChanges });
  await town.advance(1_000);
  node.alarms.raise('storeFailed', 'full');
  await town.advance(200);
  node.alarms.end('storeFailed');
  await town.advance(200);
  expect(changes).toHaveLength(alarmChanges ? 2 : 0);
  watcher.node.survey(0, { alarms: true });
  await town.advance(1_000);
  expect(changes.map(({ standing, alarm, atMs }) => [standing, alarm, atMs])).toEqual([
    ['raised', 'storeFailed', 11_000],
    ['ended', 'storeFailed', 11_200],
  ]);
});

test('an alarm that a restarted node no longer reports has ended', () => {
  const watch = new AlarmWatch(() => 9);
  watch.record({ from: 'n1', alarms: [{ alarm: 'lampsLost', sinceMs: 1 }] });
  expect(watch.record({ from: 'n1', alarms: [] })).toEqual([
    { node: 'n1', standing: 'ended', alarm: 'lampsLost', atMs: 9 },
  ]);
});
