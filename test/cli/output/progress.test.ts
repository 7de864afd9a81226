/** Tests the progress lines of long commands, in virtual time. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { withProgress } from '../../../cli/output/progress.ts';

test('a job shows its latest activity from 2 s on, and nothing after its end', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => {
    write.mockRestore();
    vi.useRealTimers();
  });
  await withProgress('reading', async (onProgress) => {
    vi.advanceTimersByTime(1_900);
    expect(write).not.toHaveBeenCalled();
    vi.advanceTimersByTime(200);
    onProgress('converting');
    vi.advanceTimersByTime(2_000);
  });
  vi.advanceTimersByTime(10_000);
  expect(write.mock.calls.map(([line]) => line)).toEqual([
    expect.stringContaining('reading'),
    expect.stringContaining('converting'),
  ]);
});
