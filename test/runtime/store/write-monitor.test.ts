/** Tests the detection of a slow disk in virtual time. */
import { expect, test } from 'vitest';
import { volatileStore } from '../../../actors/io/storage.ts';
import { describeSlowWrites, monitorWrites } from '../../../runtime/store/write-monitor.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';

const setUp = (writeMs: number) => {
  const clock = new VirtualClock();
  const disk = { writeMs, writeCount: 0 };
  const changes: string[] = [];
  const store = monitorWrites(
    {
      ...volatileStore({ id: 's', incarnation: 1 }),
      write: (_, done) => {
        disk.writeCount += 1;
        clock.setTimeout(done, disk.writeMs);
      },
    },
    { clock, onChange: (state) => changes.push(state) },
  );
  const write = () => store.write({ puts: [], removes: [] }, () => {});
  return { disk, changes, store, write, run: (ms: number) => clock.run(clock.now() + ms) };
};

test('a disk that is always busy but fast is not slow, and receives no extra writes', () => {
  const { disk, changes, write, run } = setUp(300);
  for (let k = 0; k < 100; k += 1) {
    write();
    run(100);
  }
  run(60_000);
  expect(changes).toEqual([]);
  expect(disk.writeCount).toBe(100);
});

test('a write that hangs is reported before it completes', () => {
  const { changes, write, run } = setUp(3_600_000);
  write();
  run(1_000);
  expect(changes).toEqual(['slow']);
});

test('a slow disk is reported once, and its recovery is noticed while the node is at rest', () => {
  const { disk, changes, write, run } = setUp(1_000);
  write();
  run(120_000);
  expect(changes).toEqual(['slow']);
  disk.writeMs = 5;
  run(45_000);
  expect(changes).toEqual(['slow', 'recovered']);
  const { writeCount } = disk;
  run(120_000);
  expect(disk.writeCount).toBe(writeCount);
});

test('a few pauses of the process during a write are not reported', () => {
  const timers: (() => void)[] = [];
  const changes: string[] = [];
  // Each timer fires only when the process runs again, however long it was paused.
  const clock = {
    now: () => 0,
    setTimeout: (fn: () => void) => timers.push(fn),
    clearTimeout() {},
  };
  const hung = { ...volatileStore({ id: 's', incarnation: 1 }), write: () => {} };
  const store = monitorWrites(hung, { clock, onChange: (state) => changes.push(state) });
  store.write({ puts: [], removes: [] }, () => {});
  for (let k = 0; k < 10; k += 1) timers.shift()?.();
  expect(changes).toEqual([]);
});

test('slow writes are attributed to the processor as well as the disk', () => {
  expect(describeSlowWrites('data')).toMatch(/^a write .* processor .* disk/);
});

test('a closed store is not probed', async () => {
  const { disk, store, write, run } = setUp(1_000);
  write();
  run(2_000);
  await store.close();
  run(60_000);
  expect(disk.writeCount).toBe(1);
});
