/**
 * Runs the cluster bootstrap in thousands of random interleavings, with lost and duplicated
 * messages, crashes and arbitrary clocks. Checks that two clusters are never created (safety) and
 * that one is eventually created (liveness).
 *
 * @module-tag long
 */
import { expect, test } from 'vitest';
import { genesisMachine } from '../../../machines/membership/genesis.ts';
import type { Emitted, Message, Write } from '../../../protocol/cluster/event.ts';
import { random } from '../../../simulation/district/random.ts';
import { applyWrite, type Disk, recover } from '../../../simulation/model-checker/disk-model.ts';
import { heard, Play } from '../play.ts';
import { input, settled, sighted } from './genesis-fixtures.ts';

interface Node {
  readonly id: string;
  play: Play<typeof genesisMachine>;
  disk: Disk;
  writes: Write[];
  isUp: boolean;
}

interface Letter {
  readonly from: string;
  readonly to: string;
  readonly message: Message;
}

/** `GENESIS_SEEDS=50` runs fifty times as many seeds. */
const MORE = Number(process.env['GENESIS_SEEDS'] ?? 1);
/** Maximum number of messages in flight, per node. */
const LETTERS_MAX = 4;
/** Short timeouts, so that proposers overlap and their ballots compete. */
const hasty = { ...input.timing, discoveryMs: 80, retryMs: 120 };

/** A simulated cluster bootstrap. The seed determines every event. */
class Founding {
  readonly nodes: Node[];
  readonly #draw;
  readonly #expect: number;
  #letters: Letter[] = [];
  #isWild = true;
  /** Every cluster that any node has reported as its own. */
  readonly groups = new Set<string>();

  constructor(seed: number, { count, expected }: { count: number; expected: number }) {
    this.#draw = random(seed, 'founding');
    this.#expect = expected;
    this.nodes = Array.from({ length: count }, (_, k) => {
      const id = String.fromCharCode(97 + k);
      return { id, play: this.#begin(id, {}), disk: {}, writes: [], isUp: true };
    });
    for (const node of this.nodes) this.#hear(node, settled);
  }

  /** The highest ballot round that any node has seen. */
  get ballots(): number {
    return Math.max(...this.nodes.map(({ play }) => play.snapshot.context.heard));
  }

  step(): void {
    const node = this.#draw.pick(this.nodes);
    const dice = this.#draw.below(100);
    if (dice < 50) this.#deliver();
    else if (dice < 75) this.#write(node);
    else if (dice < 85) this.#pass(node, this.#draw.below(400));
    else if (dice < 95) this.#greet(node, this.#draw.pick(this.nodes));
    else if (dice < 97) this.#crash(node);
    else this.#start(node);
  }

  /**
   * Stops fault injection and runs all nodes until each has a cluster or the time limit is reached.
   */
  calm(): void {
    this.#isWild = false;
    for (const node of this.nodes) this.#start(node);
    for (let turn = 0; turn < 200 && !this.nodes.every((node) => isFormed(node)); turn += 1) {
      for (const node of this.nodes) {
        for (const other of this.nodes) this.#meet(node, other);
        this.#pass(node, 100);
      }
      for (let k = 0; k < 4; k += 1) {
        for (const node of this.nodes) while (node.writes.length > 0) this.#write(node);
        for (const letter of this.#letters.splice(0)) this.#hand(letter);
      }
    }
  }

  #begin(id: string, disk: Disk): Play<typeof genesisMachine> {
    const { group: stored, ballot } = recover(disk);
    const who = { id, store: `s${id}`, expect: this.#expect, timing: hasty };
    return new Play(genesisMachine, { ...input, ...who, stored, ballot });
  }

  #deliver(): void {
    if (this.#letters.length === 0) return;
    const place = this.#draw.below(this.#letters.length);
    const letter = this.#letters[place] as Letter;
    const fate = this.#draw.next();
    // 10 % of the messages stay queued for another delivery, and 20 % of the deliveries are
    // dropped.
    if (fate > 0.1) this.#letters.splice(place, 1);
    if (fate < 0.8) this.#hand(letter);
  }

  #hand({ from, to, message }: Letter): void {
    const node = this.nodes.find(({ id }) => id === to) as Node;
    if (node.isUp) this.#hear(node, heard(from, message) as never);
  }

  #write(node: Node): void {
    const [write] = node.writes;
    if (!write || !node.isUp) return;
    node.writes.shift();
    node.disk = applyWrite(node.disk, write);
    const { owner, ticket } = write;
    this.#hear(node, { type: 'storage.written', owner, ticket });
  }

  #pass(node: Node, ms: number): void {
    if (node.isUp) this.#take(node, node.play.pass(ms));
  }

  #meet(node: Node, other: Node): void {
    if (!node.isUp || !other.isUp || node === other) return;
    const { group } = other.play.snapshot.context;
    this.#hear(node, sighted(other.id, isFormed(other) ? group : ''));
  }

  /**
   * During fault injection, nodes that have a cluster do not announce it, so that ballots continue.
   */
  #greet(node: Node, other: Node): void {
    if (!isFormed(other)) this.#meet(node, other);
  }

  /** Crashes a node. A random prefix of its pending writes still reaches the disk. */
  #crash(node: Node): void {
    if (!node.isUp) return;
    const kept = this.#draw.below(node.writes.length + 1);
    node.disk = node.writes.slice(0, kept).reduce(applyWrite, node.disk);
    node.writes = [];
    node.isUp = false;
  }

  #start(node: Node): void {
    if (node.isUp) return;
    node.isUp = true;
    node.play = this.#begin(node.id, node.disk);
    this.#hear(node, settled);
  }

  #hear(node: Node, event: Parameters<Play<typeof genesisMachine>['hear']>[0]): void {
    this.#take(node, node.play.hear(event));
  }

  #take(node: Node, said: readonly Emitted[]): void {
    for (const event of said) {
      if (event.type === 'storage.write') node.writes.push(event);
      if (event.type === 'genesis.formed') this.groups.add(event.group);
      if (event.type !== 'wire.send') continue;
      const { message } = event;
      const others = this.nodes.filter(({ id }) => id !== node.id);
      this.#letters.push(...others.map(({ id: to }) => ({ from: node.id, to, message })));
      // The oldest messages are dropped when too many are in flight.
      if (this.#isWild) this.#letters = this.#letters.slice(-LETTERS_MAX * this.nodes.length);
    }
  }
}

const isFormed = ({ play }: Node) => play.value === 'formed';

test.each([
  { count: 3, expected: 3, seeds: 60 * MORE, steps: 300 },
  { count: 5, expected: 5, seeds: 30 * MORE, steps: 700 },
  { count: 4, expected: 5, seeds: 30 * MORE, steps: 500 },
])(
  'with $count of $expected expected nodes, exactly one cluster is eventually created',
  ({ count, expected, seeds, steps }) => {
    const early = { founded: 0, ballots: 0 };
    for (let seed = 1; seed <= seeds; seed += 1) {
      const founding = new Founding(seed, { count, expected });
      for (let k = 0; k < steps; k += 1) founding.step();
      early.founded += founding.groups.size;
      early.ballots = Math.max(early.ballots, founding.ballots);
      expect(founding.groups.size, `seed ${seed}`).toBeLessThanOrEqual(1);
      founding.calm();
      expect(founding.groups.size, `seed ${seed}`).toBe(1);
      expect(founding.nodes.every(isFormed), `seed ${seed}`).toBe(true);
    }
    // Checks that the faults are mild enough for some runs to create a cluster during fault
    // injection.
    expect(early.founded).toBeGreaterThan(seeds / 15);
    expect(early.ballots).toBeGreaterThan(3);
  },
  60_000 * MORE,
);

test('three nodes that expect no peers may create separate clusters', () => {
  const sizes = Array.from({ length: 20 }, (_, k) => {
    const founding = new Founding(k + 1, { count: 3, expected: 1 });
    for (let step = 0; step < 250; step += 1) founding.step();
    return founding.groups.size;
  });
  expect(Math.max(...sizes)).toBeGreaterThan(1);
});
