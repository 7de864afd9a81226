/**
 * Runs the cluster bootstrap in thousands of random interleavings, with lost and duplicated
 * messages, crashes and arbitrary clocks. Checks that two clusters are never created (safety) and
 * that one is eventually created (liveness).
 */
import { expect, test } from 'vitest';
import { genesisMachine } from '../../../../machines/cluster/membership/genesis.ts';
import type { Write } from '../../../../protocol/cluster/requests.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import { createRandom } from '../../../../simulation/district/random.ts';
import { applyWrite, type Disk, recover } from '../../../../simulation/model-checker/disk-model.ts';
import { sized } from '../../../size.ts';
import { MachineRunner, receivedFrom } from '../../machine-runner.ts';
import { input, settled, sighted } from './genesis-fixtures.ts';

interface Node {
  readonly id: string;
  play: MachineRunner<typeof genesisMachine>;
  disk: Disk;
  writes: Write[];
  isUp: boolean;
}

interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: Message;
}

const SEED_FACTOR = sized(1, 20);
/** Maximum number of messages in flight, per node. */
const IN_FLIGHT_MAX = 4;
/** Short timeouts, so that proposers overlap and their ballots compete. */
const shortTiming = { ...input.timing, discoveryMs: 80, retryMs: 120 };

/** A simulated cluster bootstrap. The seed determines every event. */
class Bootstrap {
  readonly nodes: Node[];
  readonly #rng;
  readonly #expect: number;
  #inFlight: Envelope[] = [];
  #isInjectingFaults = true;
  /** The id of every cluster that any node has reported joining. */
  readonly groups = new Set<string>();

  constructor(seed: number, { count, expected }: { count: number; expected: number }) {
    this.#rng = createRandom(seed, 'founding');
    this.#expect = expected;
    this.nodes = Array.from({ length: count }, (_, k) => {
      const id = String.fromCharCode(97 + k);
      return { id, play: this.#createMachine(id, {}), disk: {}, writes: [], isUp: true };
    });
    for (const node of this.nodes) this.#dispatch(node, settled);
  }

  /** The highest ballot round that any node has seen. */
  get ballots(): number {
    return Math.max(...this.nodes.map(({ play: runner }) => runner.snapshot.context.highestRound));
  }

  step(): void {
    const node = this.#rng.pick(this.nodes);
    const dice = this.#rng.below(100);
    if (dice < 50) this.#deliver();
    else if (dice < 75) this.#write(node);
    else if (dice < 85) this.#pass(node, this.#rng.below(400));
    else if (dice < 95) this.#discoverIfUnformed(node, this.#rng.pick(this.nodes));
    else if (dice < 97) this.#crash(node);
    else this.#start(node);
  }

  /**
   * Stops fault injection and runs all nodes until each has joined a cluster or the time limit is
   * reached.
   */
  stabilise(): void {
    this.#isInjectingFaults = false;
    for (const node of this.nodes) this.#start(node);
    for (let turn = 0; turn < 200 && !this.nodes.every((node) => isFormed(node)); turn += 1) {
      for (const node of this.nodes) {
        for (const other of this.nodes) this.#discover(node, other);
        this.#pass(node, 100);
      }
      for (let k = 0; k < 4; k += 1) {
        for (const node of this.nodes) while (node.writes.length > 0) this.#write(node);
        for (const envelope of this.#inFlight.splice(0)) this.#deliverTo(envelope);
      }
    }
  }

  #createMachine(id: string, disk: Disk): MachineRunner<typeof genesisMachine> {
    const { group: stored, ballot } = recover(disk);
    const who = { id, store: `s${id}`, expect: this.#expect, timing: shortTiming };
    return new MachineRunner(genesisMachine, { ...input, ...who, stored, ballot });
  }

  #deliver(): void {
    if (this.#inFlight.length === 0) return;
    const index = this.#rng.below(this.#inFlight.length);
    const envelope = this.#inFlight[index] as Envelope;
    const fate = this.#rng.next();
    // Each message has a 10 % chance of being duplicated and a 20 % chance of being dropped.
    if (fate > 0.1) this.#inFlight.splice(index, 1);
    if (fate < 0.8) this.#deliverTo(envelope);
  }

  #deliverTo({ from, to, message }: Envelope): void {
    const node = this.nodes.find(({ id }) => id === to) as Node;
    if (node.isUp) this.#dispatch(node, receivedFrom(from, message) as never);
  }

  #write(node: Node): void {
    const [write] = node.writes;
    if (!write || !node.isUp) return;
    node.writes.shift();
    node.disk = applyWrite(node.disk, write);
    const { owner, ticket } = write;
    this.#dispatch(node, { type: 'storage.written', owner, ticket });
  }

  #pass(node: Node, ms: number): void {
    if (node.isUp) this.#handleEmitted(node, node.play.pass(ms));
  }

  #discover(node: Node, other: Node): void {
    if (!node.isUp || !other.isUp || node === other) return;
    const { group } = other.play.snapshot.context;
    this.#dispatch(node, sighted(other.id, isFormed(other) ? group : ''));
  }

  /**
   * During fault injection, nodes that have joined a cluster do not announce it, so that the other
   * nodes keep starting Paxos ballots.
   */
  #discoverIfUnformed(node: Node, other: Node): void {
    if (!isFormed(other)) this.#discover(node, other);
  }

  /** Crashes a node. A random prefix of its pending writes still reaches the disk. */
  #crash(node: Node): void {
    if (!node.isUp) return;
    const persistedCount = this.#rng.below(node.writes.length + 1);
    node.disk = node.writes.slice(0, persistedCount).reduce(applyWrite, node.disk);
    node.writes = [];
    node.isUp = false;
  }

  #start(node: Node): void {
    if (node.isUp) return;
    node.isUp = true;
    node.play = this.#createMachine(node.id, node.disk);
    this.#dispatch(node, settled);
  }

  #dispatch(node: Node, event: Parameters<MachineRunner<typeof genesisMachine>['send']>[0]): void {
    this.#handleEmitted(node, node.play.send(event));
  }

  #handleEmitted(node: Node, emitted: readonly Emitted[]): void {
    for (const event of emitted) {
      if (event.type === 'storage.write') node.writes.push(event);
      if (event.type === 'genesis.formed') this.groups.add(event.group);
      if (event.type !== 'wire.send') continue;
      const { message } = event;
      const others = this.nodes.filter(({ id }) => id !== node.id);
      this.#inFlight.push(...others.map(({ id: to }) => ({ from: node.id, to, message })));
      // The oldest messages are dropped when too many are in flight.
      if (this.#isInjectingFaults)
        this.#inFlight = this.#inFlight.slice(-IN_FLIGHT_MAX * this.nodes.length);
    }
  }
}

const isFormed = ({ play: runner }: Node) => runner.value === 'formed';

test.each([
  { count: 3, expected: 3, seeds: 60 * SEED_FACTOR, steps: 300 },
  { count: 5, expected: 5, seeds: 30 * SEED_FACTOR, steps: 700 },
  { count: 4, expected: 5, seeds: 30 * SEED_FACTOR, steps: 500 },
])(
  'with $count of $expected expected nodes, exactly one cluster is eventually created',
  ({ count, expected, seeds, steps }) => {
    const early = { founded: 0, ballots: 0 };
    for (let seed = 1; seed <= seeds; seed += 1) {
      const bootstrap = new Bootstrap(seed, { count, expected });
      for (let k = 0; k < steps; k += 1) bootstrap.step();
      early.founded += bootstrap.groups.size;
      early.ballots = Math.max(early.ballots, bootstrap.ballots);
      expect(bootstrap.groups.size, `seed ${seed}`).toBeLessThanOrEqual(1);
      bootstrap.stabilise();
      expect(bootstrap.groups.size, `seed ${seed}`).toBe(1);
      expect(bootstrap.nodes.every(isFormed), `seed ${seed}`).toBe(true);
    }
    // Checks that the faults are mild enough for some runs to create a cluster during fault
    // injection.
    expect(early.founded).toBeGreaterThan(seeds / 15);
    expect(early.ballots).toBeGreaterThan(3);
  },
  1_200_000 * SEED_FACTOR,
);

test('three nodes that expect no peers may create separate clusters', () => {
  const sizes = Array.from({ length: 20 }, (_, k) => {
    const bootstrap = new Bootstrap(k + 1, { count: 3, expected: 1 });
    for (let step = 0; step < 250; step += 1) bootstrap.step();
    return bootstrap.groups.size;
  });
  expect(Math.max(...sizes)).toBeGreaterThan(1);
});
