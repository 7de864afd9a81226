/**
 * Tests that operators at the control centre receive every event of a district exactly once, or
 * learn that they missed events.
 */
import { expect, test } from 'vitest';
import { EventBuffer } from '../../../gateways/city/event-buffer.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';

const header = { group: 'g', incarnation: 1, bytes: 100 };
const phaseReport = (from: string, stage: string, at: number): BusEvent => ({
  type: 'phases.tell',
  intersection: 'a1',
  moment: 'lit',
  mode: 'coordinated',
  stage,
  ...header,
  from,
  at,
});
const joined = (peer: string): BusEvent =>
  ({ type: 'membership.joined', peer, peerIncarnation: 1, at: 0 }) as BusEvent;
const entry = (index: number, at = 0): BusEvent => ({
  type: 'replica.committed',
  index,
  term: 1,
  at,
  command: { kind: 'preempt.clear', id: `c${index}` },
});

test('returns the events after a given cursor, each with its age', () => {
  const feed = new EventBuffer();
  feed.record(entry(1));
  const { last } = feed;
  feed.record(phaseReport('n1', 's1', 50));
  feed.record(entry(2, 60));
  const later = feed.after(last, 100);
  expect(later?.events).toMatchObject([
    { type: 'phases.tell', from: 'n1', stage: 's1', agoMs: 50 },
    { type: 'replica.committed', index: 2 },
  ]);
  expect(feed.after(later?.last ?? 0, 100)?.events).toEqual([]);
});

test('a repeated node report is not a new event, and the latest report is retained until the node leaves', () => {
  const feed = new EventBuffer();
  feed.record(joined('n1'));
  expect(feed.record(phaseReport('n1', 's1', 1))).toBe(true);
  expect(feed.record(phaseReport('n1', 's1', 2))).toBe(false);
  expect(feed.latestMessages(['phases.tell'], 12)).toMatchObject([{ from: 'n1', agoMs: 10 }]);
  feed.record({ type: 'membership.left', peer: 'n1', at: 3 } as BusEvent);
  expect(feed.latestMessages(['phases.tell'], 12)).toEqual([]);
});

test('a large backlog is returned in pages, and an out-of-range cursor is reported as lost events', () => {
  const feed = new EventBuffer();
  for (let index = 1; index <= 30_000; index += 1) feed.record(entry(index));
  expect(feed.after(0, 0)).toBeUndefined();
  expect(feed.after(30_001, 0)).toBeUndefined();
  const seen: unknown[] = [];
  for (let last = 25_000; last < feed.last;) {
    const part = feed.after(last, 0);
    seen.push(...(part?.events ?? []));
    last = part?.last ?? feed.last;
  }
  expect(seen).toHaveLength(5_000);
  expect(seen.at(-1)).toMatchObject({ index: 30_000 });
});
