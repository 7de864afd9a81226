/**
 * Creates the nodes of a simulation. Each node gets a host with its own clock, a cabinet, a disk
 * and a transport.
 */
import type { Stopwatch } from '../../actors/bus/bus.ts';
import type { NodeMachines } from '../../machines/node.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { LampsSeen } from '../../protocol/cabinet/lamp-safety-judge.ts';
import type { Seal } from '../../protocol/cluster/message-authentication.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { MemoryNetwork } from '../../transport/memory.ts';
import type { Invariants } from '../checks/invariants.ts';
import { CityNode } from './city-node.ts';
import { random } from './random.ts';
import { Cabinet, type ShownBy } from './simulated-cabinet.ts';
import { Disk } from './simulated-disk.ts';
import { HostClock } from './simulated-host.ts';
import type { VirtualClock } from './virtual-clock.ts';

/**
 * Bounds for the random errors of host clocks: the maximum offset between two hosts in
 * milliseconds, and the maximum drift of each host in parts per million.
 */
export interface ClockErrors {
  readonly offsetMsMax: number;
  readonly driftPpmMax: number;
}

export interface LayoutOptions {
  readonly seed: number;
  readonly virtual: VirtualClock;
  readonly network: MemoryNetwork;
  readonly district: District;
  readonly machines: NodeMachines;
  readonly invariants: Invariants;
  readonly journal?: ((line: JournalLine) => void) | undefined;
  readonly hasContents: boolean;
  readonly stopwatch?: Stopwatch | undefined;
  readonly seal?: Seal | undefined;
  readonly yielded: (id: string) => void;
  readonly outlived: (id: string, by: number) => void;
  /** Returns the virtual time in whole milliseconds. */
  readonly wall: () => number;
  readonly clocks?: ClockErrors;
  readonly shown?: (seen: LampsSeen) => void;
}

/**
 * Creates all nodes, keyed by id and in district order. Each node of a shared intersection has its
 * own host and cabinet, and no cabinet can observe the lamps of another.
 */
export const createCityNodes = (options: LayoutOptions): Map<string, CityNode> => {
  const places = new Map<string, CityNode>();
  const { offsetMsMax, driftPpmMax } = options.clocks ?? { offsetMsMax: 0, driftPpmMax: 0 };
  const draw = random(options.seed, 'clocks');
  for (const intersection of options.district.intersections) {
    const street = new IntersectionLamps(options, intersection);
    for (const id of nodesOf(intersection)) {
      if (places.has(id)) continue;
      const clock = new HostClock(options.virtual, {
        offsetMs: draw.between(0, offsetMsMax),
        driftPpm: draw.between(-driftPpmMax, driftPpmMax),
      });
      places.set(id, createCityNode(options, id, { clock, cabinet: street.cabinet(id, clock) }));
    }
  }
  return places;
};

/**
 * The combined lamp states of an intersection. Each signal group's state comes from the cabinet
 * that drives it.
 */
class IntersectionLamps {
  readonly #options: LayoutOptions;
  readonly #intersection: Intersection;
  readonly #lamps: Lamps;

  constructor(options: LayoutOptions, intersection: Intersection) {
    this.#options = options;
    this.#intersection = intersection;
    this.#lamps = Object.fromEntries(intersection.groups.map(({ id }) => [id, 'flashingRed']));
  }

  cabinet(node: string, clock: HostClock): Cabinet {
    const { journal, wall } = this.#options;
    return new Cabinet({
      intersection: this.#intersection,
      clock,
      shown: (lamps, by) => this.#shown(node, lamps, by),
      report: (message) => journal?.({ t: wall(), node, kind: 'error', message }),
    });
  }

  #shown(node: string, lamps: Lamps, { byHardware, byOrder }: ShownBy): void {
    const { journal, wall, invariants, shown } = this.#options;
    const { id, nodes } = this.#intersection;
    for (const [group, lamp] of Object.entries(lamps)) {
      if (!nodes || nodes[group] === node) this.#lamps[group] = lamp;
    }
    const merged = { ...this.#lamps };
    const line = { t: wall(), intersection: id, lamps: merged, ...(byOrder && { byOrder }) };
    journal?.({ ...line, node, kind: 'lamps' });
    shown?.(line);
    invariants.lamps(line, node, byHardware);
  }
}

const createCityNode = (
  options: LayoutOptions,
  id: string,
  { clock, cabinet }: { clock: HostClock; cabinet: Cabinet },
): CityNode => {
  const { seed, virtual, network, district, invariants, journal, hasContents, wall } = options;
  return new CityNode({
    id,
    district,
    machines: options.machines,
    clock,
    disk: new Disk({ clock: virtual, random: random(seed, `disk ${id}`) }),
    cabinet,
    transport: network.transport(id),
    wall,
    journal,
    hasContents,
    seal: options.seal,
    stopwatch: options.stopwatch,
    heard: (node, event) => invariants.heard(node, event),
    yielded: () => options.yielded(id),
    outlived: (by) => options.outlived(id, by),
    failed: (reason) => invariants.violate('nodes do not fail', id, reason),
    reportBusyLoop: (message) => invariants.violate('nodes come to rest', id, message),
  });
};
