/**
 * An in-memory test district: real nodes on a virtual clock, each with a lamp driver, connected by
 * a network with configurable faults.
 */

import type { OpenLamps } from '../../actors/district/io/lamps.ts';
import type { Store } from '../../actors/district/io/store.ts';
import type { GreenwaveNode } from '../../actors/district/node/node.ts';
import type { InspectorFeed } from '../../actors/district/observability/inspector-feed.ts';
import type { LiveFeed } from '../../actors/district/observability/live-feed.ts';
import { volatileStore } from '../../actors/io/storage.ts';
import { createDriver } from '../../cabinet/driver.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { DRIVER_FEATURES } from '../../protocol/cabinet/driver-features.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { intersectionOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { createNode } from '../../runtime/district/create-node.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { MemoryNetwork } from '../../transport/simulated/memory.ts';
import type { Transport } from '../../transport/transport.ts';
import { seeded } from '../transport/seeded-random.ts';

const crossroads = (id: string, node: string): Intersection => ({
  id,
  node,
  position: [0, 0],
  groups: ['a', 'b'].map((group) => ({
    id: group,
    kind: 'vehicle',
    minGreenS: 5,
    maxGreenS: 30,
    amberS: 3,
    redClearanceS: 2,
    flash: group === 'a' ? 'amber' : 'red',
  })),
  conflicts: [['a', 'b']],
  yields: [],
  stages: [
    { id: 'A', green: ['a'] },
    { id: 'B', green: ['b'] },
  ],
});

export const createDistrictConfig = (count: number): District => {
  const intersections = Array.from({ length: count }, (_, k) =>
    crossroads(`x${k + 1}`, `n${k + 1}`),
  );
  const checked = checkDistrict({ name: 'town', expect: count, intersections });
  if ('problems' in checked) throw new Error(JSON.stringify(checked.problems));
  return checked.district;
};

/** A running node with its journal lines and reported failures. */
export interface TestNode {
  readonly id: string;
  readonly node: GreenwaveNode;
  readonly lines: JournalLine[];
  readonly failures: string[];
}

export interface TestNodeOptions {
  /** Replaces this release's `createNode`. */
  readonly create?: typeof createNode;
  readonly incarnation?: number;
  readonly store?: Store;
  readonly lamps?: OpenLamps;
  readonly isObserver?: boolean;
  readonly transport?: Transport;
  readonly inspector?: InspectorFeed;
  readonly feed?: LiveFeed;
  readonly hasContents?: boolean;
  /** Called when the node must restart in another cluster. */
  readonly yielded?: () => void;
}

export class TestDistrict {
  readonly clock = new VirtualClock();
  readonly district: District;
  readonly network: MemoryNetwork;
  readonly safetyChecker;
  readonly #cabinets = new Map<string, ReturnType<TestDistrict['cabinet']>>();

  constructor(count: number, seed = 1, { isUnicast = false } = {}) {
    this.district = createDistrictConfig(count);
    const later = (fn: () => void, ms: number) => this.clock.setTimeout(fn, ms);
    this.network = new MemoryNetwork({ random: seeded(seed), later, isUnicast });
    this.safetyChecker = createSafetyChecker(this.district.intersections);
  }

  /** Creates and starts the node `id` on the district's virtual clock. */
  async open(id: string, options: TestNodeOptions = {}): Promise<TestNode> {
    const { incarnation = 1, isObserver = false, hasContents = false, inspector, feed } = options;
    const lines: JournalLine[] = [];
    const failures: string[] = [];
    const node = (options.create ?? createNode)({
      id,
      district: this.district,
      transport: options.transport ?? this.network.transport(id),
      store: options.store ?? volatileStore({ id: `s-${id}-${incarnation}`, incarnation }),
      lamps: options.lamps ?? this.#lampsAt(id),
      clock: this.clock,
      wall: this.clock.now,
      journal: (line) => {
        lines.push(line);
        feed?.record(line);
      },
      failed: (reason) => failures.push(reason),
      isObserver,
      hasContents,
      ...(options.yielded && { yielded: options.yielded }),
      ...(inspector && { inspect: inspector.inspect }),
      ...(feed && { onSupervisorCreated: feed.attach }),
    });
    if (feed) node.watch(feed.observe);
    if (inspector) node.watch(inspector.observe);
    node.start();
    await settle();
    return { id, node, lines, failures };
  }

  run(ms: number): void {
    this.clock.run(this.clock.now() + ms);
  }

  /** Advances the clock in steps and lets promises resolve between them. */
  async advance(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 100) {
      this.run(100);
      await settle();
    }
  }

  cabinet(intersection: Intersection) {
    const listeners = new Set<() => void>();
    const driver = createDriver({
      intersection,
      clock: this.clock,
      latch: memoryLatch(),
      show: (lamps, t) => {
        this.safetyChecker.see({ t, intersection: intersection.id, lamps });
        for (const listener of listeners) listener();
      },
      report: () => {},
    });
    return { driver, listeners };
  }

  #lampsAt(id: string): OpenLamps {
    return (who, handlers) => {
      const intersection = intersectionOf(this.district, id) as Intersection;
      const cabinet = this.#cabinets.get(id) ?? this.cabinet(intersection);
      this.#cabinets.set(id, cabinet);
      const { driver, listeners } = cabinet;
      const listener = () => handlers.shown(driver.lamps());
      listeners.add(listener);
      let counter = 0;
      this.clock.setTimeout(() => {
        handlers.ready({ boundMs: 0, features: DRIVER_FEATURES });
        listener();
      }, 1);
      return {
        show: (sequence) => {
          counter += 1;
          const { refused } = driver.accept({ incarnation: who.incarnation, counter, ...sequence });
          if (refused !== undefined) handlers.refused(refused);
        },
        leave: () => driver.leave(who.node, who.incarnation),
        close: () => void listeners.delete(listener),
      };
    };
  }
}

/** Lets pending promises resolve. */
export const settle = async (): Promise<void> => {
  for (let turn = 0; turn < 10; turn += 1) await Promise.resolve();
};
