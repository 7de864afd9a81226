/**
 * Tests the ring that determines which nodes monitor each other's heartbeats. All nodes compute the
 * same ring, every node is monitored, any network partition is detected, and a join or leave
 * affects few nodes.
 */
import { describe, expect, test } from 'vitest';
import {
  computeChecksum,
  computePartChecksums,
  entryOf,
  findEntry,
  MONITORS,
  monitoredBy,
  monitorsOf,
  type Ring,
  type RingEntry,
  withEntry,
  withoutEntry,
} from '../../../../machines/cluster/membership/monitor-ring.ts';
import { ALL_TO_ALL_MAX, VIEW_PARTS } from '../../../../protocol/cluster/membership-messages.ts';
import { seeded } from '../../../transport/seeded-random.ts';

const ringOf = (ids: readonly string[]): Ring =>
  ids.reduce<Ring>((ring, id) => withEntry(ring, entryOf(id, 1)), []);
const nodeIds = (count: number) => Array.from({ length: count }, (_, k) => `n${k + 1}`);
const sizes = [ALL_TO_ALL_MAX + 1, 25, 100, 500];

describe('the ring', () => {
  test('does not depend on the order in which its nodes joined', () => {
    const ids = nodeIds(40);
    expect(ringOf(ids)).toEqual(ringOf([...ids].reverse()));
    expect(withoutEntry(ringOf(ids), 'n7')).toEqual(ringOf(ids.filter((id) => id !== 'n7')));
    expect(withoutEntry(ringOf(ids), 'n99')).toEqual(ringOf(ids));
  });

  test('contains only the latest incarnation of a node', () => {
    const ring = withEntry(ringOf(nodeIds(20)), entryOf('n3', 2));
    expect(ring).toHaveLength(20);
    expect(findEntry(ring, 'n3')?.incarnation).toBe(2);
    expect(findEntry(ring, 'n99')).toBeUndefined();
  });

  test('accepts any node id', () => {
    const ids = ['__proto__', 'constructor', '', 'é', 'n1'];
    expect(
      ringOf(ids)
        .map(({ id }) => id)
        .sort(),
    ).toEqual([...ids].sort());
  });
});

describe.each(sizes)('in a ring of %i nodes,', (count) => {
  const ids = nodeIds(count);
  const ring = ringOf(ids);

  test('each node has a full set of distinct monitors other than itself, and monitors as many nodes', () => {
    for (const id of ids) {
      const monitors = monitorsOf(ring, id);
      expect(new Set([...monitors, id]).size).toBe(MONITORS + 1);
      expect(new Set(monitoredBy(ring, id)).size).toBe(MONITORS);
    }
  });

  test('each node is among the monitors of every peer that it monitors', () => {
    for (const id of ids) {
      for (const peer of monitoredBy(ring, id)) expect(monitorsOf(ring, peer)).toContain(id);
    }
  });

  test('a join or leave changes the monitors of only a few neighbours', () => {
    const fewer = withoutEntry(ring, 'n9');
    const changed = ids.filter(
      (id) => id !== 'n9' && `${monitorsOf(ring, id)}` !== `${monitorsOf(fewer, id)}`,
    );
    expect(changed).toHaveLength(MONITORS);
  });
});

/**
 * Returns the number of failure detection rounds until one side of a partition has removed all
 * nodes of the other side from its membership view.
 */
const rounds = (ids: readonly string[], isHere: (id: string) => boolean): number => {
  let ring = ringOf(ids);
  for (let round = 0; ; round += 1) {
    const there = ring.filter(({ id }) => !isHere(id));
    if (there.length === 0) return round;
    const seen = there.filter(({ id }) => monitorsOf(ring, id).some(isHere));
    if (seen.length === 0) return Number.POSITIVE_INFINITY;
    ring = seen.reduce((left, { id }) => withoutEntry(left, id), ring);
  }
};

describe('a partition', () => {
  const ids = nodeIds(100);
  const indexOf = (id: string) => Number(id.slice(1));
  const nextRandom = seeded(3);
  const randomHalf = new Set(ids.filter(() => nextRandom() < 0.5));

  test.each<[string, (id: string) => boolean]>([
    ['between the two halves of a street', (id) => indexOf(id) <= 50],
    ['between even and odd nodes', (id) => indexOf(id) % 2 === 0],
    ['that separates every fourth node', (id) => indexOf(id) % 4 === 0],
    ['between two random sets of nodes', (id) => randomHalf.has(id)],
    ['that separates a fifth of the nodes', (id) => indexOf(id) <= 20],
  ])('%s is detected by both sides within a few rounds', (_, isHere) => {
    expect(rounds(ids, isHere)).toBeLessThanOrEqual(4);
    expect(rounds(ids, (id) => !isHere(id))).toBeLessThanOrEqual(4);
  });

  test('that isolates one node is detected by the others in one round, and by that node a few peers at a time', () => {
    expect(rounds(ids, (id) => id !== 'n42')).toBe(1);
    expect(rounds(ids, (id) => id === 'n42')).toBeLessThanOrEqual(100 / MONITORS);
  });

  test('along the ring itself, which is the worst case, is still detected completely', () => {
    const half = new Set(
      ringOf(ids)
        .slice(0, 50)
        .map(({ id }) => id),
    );
    expect(rounds(ids, (id) => half.has(id))).toBeLessThanOrEqual(50 / MONITORS + 1);
  });
});

describe('the checksum of a view', () => {
  const entries = nodeIds(60).map((id) => entryOf(id, 1));
  const without = (entry: RingEntry) => entries.filter((one) => one !== entry);

  test('does not depend on the order', () => {
    expect(computeChecksum(entries)).toBe(computeChecksum([...entries].reverse()));
  });

  test('changes when any node is missing or has a different incarnation', () => {
    const prints = entries.map((entry) => computeChecksum(without(entry)));
    const others = entries.map((entry) =>
      computeChecksum([...without(entry), entryOf(entry.id, 2)]),
    );
    expect(new Set([computeChecksum(entries), ...prints, ...others]).size).toBe(
      2 * entries.length + 1,
    );
  });

  test('differs only for the part in which the views differ', () => {
    const parts = computePartChecksums(entries);
    expect(parts).toHaveLength(VIEW_PARTS);
    for (const entry of entries) {
      const other = computePartChecksums(without(entry));
      expect(parts.filter((print, part) => print !== other[part])).toHaveLength(1);
    }
  });
});
