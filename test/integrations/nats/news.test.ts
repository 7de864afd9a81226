/**
 * Tests that operators at the control centre receive every event of a district exactly once, or
 * learn that they missed events.
 */
import { expect, test } from 'vitest';
import { News } from '../../../integrations/nats/news.ts';
import type { BusEvent } from '../../../protocol/cluster/event.ts';

const header = { group: 'g', incarnation: 1, bytes: 100 };
const tell = (from: string, stage: string, at: number): BusEvent => ({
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
  const news = new News();
  news.see(entry(1));
  const { last } = news;
  news.see(tell('n1', 's1', 50));
  news.see(entry(2, 60));
  const later = news.after(last, 100);
  expect(later?.events).toMatchObject([
    { type: 'phases.tell', from: 'n1', stage: 's1', agoMs: 50 },
    { type: 'replica.committed', index: 2 },
  ]);
  expect(news.after(later?.last ?? 0, 100)?.events).toEqual([]);
});

test('a repeated node report is not a new event, and the latest report is retained until the node leaves', () => {
  const news = new News();
  news.see(joined('n1'));
  expect(news.see(tell('n1', 's1', 1))).toBe(true);
  expect(news.see(tell('n1', 's1', 2))).toBe(false);
  expect(news.told(['phases.tell'], 12)).toMatchObject([{ from: 'n1', agoMs: 10 }]);
  news.see({ type: 'membership.left', peer: 'n1', at: 3 } as BusEvent);
  expect(news.told(['phases.tell'], 12)).toEqual([]);
});

test('a large backlog is returned in pages, and an out-of-range cursor is reported as lost events', () => {
  const news = new News();
  for (let index = 1; index <= 30_000; index += 1) news.see(entry(index));
  expect(news.after(0, 0)).toBeUndefined();
  expect(news.after(30_001, 0)).toBeUndefined();
  const seen: unknown[] = [];
  for (let last = 25_000; last < news.last; ) {
    const part = news.after(last, 0);
    seen.push(...(part?.events ?? []));
    last = part?.last ?? news.last;
  }
  expect(seen).toHaveLength(5_000);
  expect(seen.at(-1)).toMatchObject({ index: 30_000 });
});
