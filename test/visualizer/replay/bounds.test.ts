/** Tests that the memory of replays is bounded, however many faults a journal records. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { History } from '../../../visualizer/model/history.ts';
import { listEpisodes, readReplay } from '../../../visualizer/model/replay/replay.ts';

const opening = { name: 'empty', streets: { intersections: [], links: [] } };

/** Cuts and repairs the network in turn. */
const listFaults = (count: number, intervalMs: number): JournalLine[] =>
  Array.from({ length: count }, (_, k) => ({
    t: 1000 + k * intervalMs,
    node: 'city',
    kind: 'error',
    message: k % 2 === 0 ? 'partition n1' : 'heal',
  }));

test('only the last twelve episodes are kept', () => {
  const episodes = listEpisodes(new History({ ...opening, lines: listFaults(100, 5000) }));
  expect(episodes).toHaveLength(12);
  expect(episodes.at(-1)?.fromMs).toBe(1000 + 99 * 5000);
});

test('an episode whose lines have been dropped is no longer offered', () => {
  const limits = { linesMax: 4, segmentLines: 2 };
  expect(
    listEpisodes(new History({ ...opening, lines: listFaults(100, 5000) }, limits)),
  ).toHaveLength(4);
});

test('a replay has at most 60 steps of events, and says how many it leaves out', () => {
  const history = new History({ ...opening, lines: listFaults(100, 5) });
  const [steps = []] = listEpisodes(history).map((episode) => readReplay(history, episode).steps);
  expect(steps).toHaveLength(63);
  expect(steps.at(-2)?.text).toContain('left out 40 steps');
});
