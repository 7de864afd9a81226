/**
 * Tests a host that runs a copy of another host's disk, so that two nodes have the same id and
 * store. Exactly one of them keeps running, regardless of partitions: the node that is currently in
 * the cluster.
 */
import { expect, test } from 'vitest';
import type { Store } from '../../../actors/district/io/store.ts';
import { createNode, type GreenwaveNode } from '../../../actors/district/node/node.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';

const COPY = 'copy';
/** Time by which the nodes have bootstrapped a cluster and adopted a plan. */
const STARTED_MS = 15_000;
/** Time within which both sides of a healed partition have discovered each other. */
const MET_MS = 15_000;

/** Runs a copy of a node's disk on a separate host. */
class CopiedNode {
  readonly #city: Simulation;
  readonly #id: string;
  readonly #store: Store;
  #node: GreenwaveNode | undefined;

  constructor(city: Simulation, id: string) {
    this.#city = city;
    this.#id = id;
    const { disk } = city.node(id);
    const wallMs = 1_000_000_000_000 + city.now();
    this.#store = disk.open(
      () => {},
      () => {},
      { wallMs },
    );
  }

  start(incarnation = this.#store.incarnation, outbids = 0): void {
    const { clock } = this.#city.node(this.#id);
    const soon = (done: () => void) => void clock.setTimeout(done, 1);
    this.#node = createNode({
      id: this.#id,
      district: this.#city.district,
      store: {
        id: this.#store.id,
        incarnation,
        recovered: this.#store.recovered,
        write: (_, done) => soon(done),
        reset: (_, done) => soon(done),
        close: async () => {},
      },
      outbids,
      outlived: (by) => {
        this.#node?.kill();
        this.start(by + 1, outbids + 1);
      },
      transport: this.#city.network.transport(COPY),
      lamps: () => ({ show: () => {}, leave: () => {}, close: () => {} }),
      clock,
    });
    this.#node.start();
  }

  get isOver(): boolean {
    return this.#node?.getSnapshot('membership')?.value === 'duplicate';
  }
}

const isOver = (city: Simulation, id: string) =>
  city.node(id).getSnapshot('membership')?.value === 'duplicate';

const setUp = async (seed: number, isLeader: boolean) => {
  const city = createSimulation({ seed, district: 3 });
  city.start();
  await city.run(STARTED_MS);
  const leader = leaderOf(city);
  const id = city.ids.find((other) => (other === leader) === isLeader) as string;
  return { city, id, copy: new CopiedNode(city, id) };
};
const advance = (city: Simulation, ms: number) => city.run(city.now() + ms);

/** Test cases, each with a seed and a flag that is true if the copied node is the leader. */
const CASES = [1, 2].flatMap((seed) => [true, false].map((leads) => [seed, leads] as const));

test.each(CASES)(
  'a copy that starts while its original is running stops: seed %d, leader: %s',
  async (seed, leads) => {
    const { city, id, copy } = await setUp(seed, leads);
    copy.start();
    await advance(city, MET_MS);
    expect([copy.isOver, isOver(city, id)]).toEqual([true, false]);
    expect(city.counts.outbids).toBe(0);
    expect(city.violations).toEqual([]);
  },
);

test.each(CASES)(
  'a copy that started in isolation stops when it discovers the original: seed %d, leader: %s',
  async (seed, leads) => {
    const { city, id, copy } = await setUp(seed, leads);
    city.partition([[COPY]]);
    copy.start();
    await advance(city, 10_000);
    expect(copy.isOver).toBe(false);
    city.heal();
    await advance(city, MET_MS);
    expect([copy.isOver, isOver(city, id)]).toEqual([true, false]);
    expect(city.violations).toEqual([]);
  },
);

test.each(CASES)(
  'an isolated original stops when it discovers the copy that replaced it: seed %d, leader: %s',
  async (seed, leads) => {
    const { city, id, copy } = await setUp(seed, leads);
    city.partition([[id]]);
    await advance(city, 5_000);
    copy.start();
    await advance(city, 10_000);
    city.heal();
    await advance(city, MET_MS);
    expect([copy.isOver, isOver(city, id)]).toEqual([false, true]);
    expect(city.violations).toEqual([]);
  },
);

test.each([0, 100, 250, 400, 600, 2_000])(
  'exactly one node keeps running if the original restarts %d ms after its copy starts',
  async (laterMs) => {
    const { city, id, copy } = await setUp(4, false);
    city.kill(id);
    await advance(city, 500);
    copy.start();
    await advance(city, laterMs);
    city.restart(id);
    await advance(city, MET_MS);
    expect([copy.isOver, isOver(city, id)].sort()).toEqual([false, true]);
    expect(city.violations).toEqual([]);
  },
);
