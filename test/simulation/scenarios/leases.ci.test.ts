/**
 * Tests lease-based reads in a running simulation: from an isolated leader, from its successor, and
 * from a leader that is stopping.
 */
import { expect, test } from 'vitest';
import { formerLeaseMs } from '../../../machines/cluster/consensus/lease.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';
import { leaderOf, proposePlans, requestReads } from '../../../simulation/scenarios/workload.ts';

const SETTLED_MS = 10_500;
const { leaseMs, probeTimeoutMs } = lan();

interface Read {
  readonly t: number;
  readonly node: string;
  readonly index: number;
}

interface Fixture {
  readonly city: Simulation;
  readonly leader: string;
  readonly reads: readonly Read[];
  /** The time at which each node reported its own election as leader. */
  readonly electedMs: ReadonlyMap<string, number>;
}

/** Starts five nodes and waits for a leader. Every node receives a read request every 20 ms. */
const setUp = async (seed: number): Promise<Fixture> => {
  const reads: Read[] = [];
  const electedMs = new Map<string, number>();
  const journal = (line: JournalLine) => {
    if (line.kind !== 'fact') return;
    const { event, t, node } = line;
    if (event.type === 'lease.answered' && event.index !== undefined) {
      reads.push({ t, node, index: event.index });
    }
    if (event.type === 'election.elected' && event.leader === node) electedMs.set(node, t);
  };
  const city = createSimulation({ seed, district: 5, journal });
  city.start();
  proposePlans(city, 100);
  requestReads(city, 20);
  await city.run(SETTLED_MS);
  const leader = leaderOf(city);
  if (leader === undefined) throw new Error('no leader was elected');
  return { city, leader, reads, electedMs };
};

/** Asserts that the read indices never decrease and that no invariant is violated. */
const expectSafe = ({ city, reads }: Fixture) => {
  const indices = reads.map(({ index }) => index);
  expect(indices).toEqual([...indices].sort((a, b) => a - b));
  expect(city.violations).toEqual([]);
};

test('an isolated leader serves no read after its lease expires, and its successor serves none before', async () => {
  const seen = await setUp(31);
  const { city, leader, reads, electedMs } = seen;
  expect(reads.at(-1)).toMatchObject({ node: leader });
  city.partition([[leader]]);
  await city.run(SETTLED_MS + 6_000);
  const next = leaderOf(city) as string;
  expect(next).not.toBe(leader);
  const last = reads.findLast(({ node }) => node === leader) as Read;
  const first = reads.find(({ node }) => node === next) as Read;
  const electedAtMs = electedMs.get(next) as number;
  expect(last.t).toBeGreaterThan(SETTLED_MS);
  expect(last.t).toBeLessThanOrEqual(SETTLED_MS + leaseMs);
  // The new leader had already committed entries, but served no reads until the old lease had
  // expired.
  expect(first.t).toBeGreaterThanOrEqual(Math.floor(electedAtMs + formerLeaseMs(lan())));
  expect(first.t).toBeGreaterThan(last.t);
  expect(first.index).toBeGreaterThan(last.index);
  expectSafe(seen);
});

test('a leader serves no reads once it is asked to stop', async () => {
  const seen = await setUp(32);
  const { city, leader, reads } = seen;
  city.stop(leader);
  await city.run(SETTLED_MS + probeTimeoutMs + 4_000);
  expect(reads.findLast(({ node }) => node === leader)?.t).toBeLessThanOrEqual(SETTLED_MS);
  expect(reads.at(-1)?.node).toBe(leaderOf(city));
  expect(reads.at(-1)?.t).toBeGreaterThan(SETTLED_MS + 4_000);
  expectSafe(seen);
});

test('lease-based reads are never stale under heavy faults and clock drift', async () => {
  const run = { seed: 33, nodes: 5, durationMs: 60_000, faults: 'heavy' as const };
  const { reads, violations } = await simulate(run);
  expect(violations).toEqual([]);
  expect(reads).toBeGreaterThan(20);
});
