/** Tests what `greenwave watch` claims about the lamps of a node on its host. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { followLocalFeed } from '../../visualizer/server/local-journals.ts';

test('the lamps of a frozen node are unknown until it writes again', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: JournalLine[] = [];
  const { timing } = createDistrict(3);
  const feed = followLocalFeed('n1', timing, (line) => lines.push(line));
  const readLamps = () => lines.flatMap((line) => (line.kind === 'lamps' ? [line.lamps] : []));
  const writeState = () =>
    feed.append({ t: 0, node: 'n1', kind: 'state', machine: 'node', value: 'running' });

  feed.append({ t: 0, node: 'n1', kind: 'lamps', intersection: 'a1', lamps: { NS: 'green' } });
  vi.advanceTimersByTime(timing.heartbeatTimeoutMs - 1);
  writeState();
  vi.advanceTimersByTime(timing.heartbeatTimeoutMs - 1);
  expect(readLamps()).toEqual([{ NS: 'green' }]);
  vi.advanceTimersByTime(1);
  expect(readLamps()).toEqual([{ NS: 'green' }, {}]);
  writeState();
  expect(readLamps()).toEqual([{ NS: 'green' }, {}, { NS: 'green' }]);
  feed.close();
  expect(readLamps().at(-1)).toEqual({});
});
