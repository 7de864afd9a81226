/**
 * Creates the nodes of a simulation. Each node gets a host with its own clock, a cabinet, a disk
 * and a transport.
 */
import type { Stopwatch } from '../../actors/bus/bus.ts';
import type { NodeMachines } from '../../machines/node.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { LampObservation } from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { MemoryNetwork } from '../../transport/simulated/memory.ts';
import type { Invariants } from '../checks/invariants.ts';
import { createDirectForecasts } from './direct-forecasts.ts';
import { createRandom } from './random.ts';
import { Cabinet, type LampChangeCause } from './simulated-cabinet.ts';
import { Disk } from './simulated-disk.ts';
import { HostClock } from './simulated-host.ts';
import { SimulatedNode } from './simulated-node.ts';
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
  readonly seal?: MessageAuthenticator | undefined;
  readonly hasDirectForecasts: boolean;
  readonly onClusterChanged: (id: string) => void;
  readonly onRedescribed: (id: string) => void;
  readonly onSuperseded: (id: string, by: number) => void;
  /** Returns the virtual time in whole milliseconds. */
  readonly wall: () => number;
  readonly startWallMs?: number | undefined;
  readonly clocks?: ClockErrors;
  readonly onLampsChanged?: (observation: LampObservation) => void;
}

/**
 * Creates all nodes, keyed by id, in the order in which the district lists them. Each node of a
 * shared intersection has its own host and cabinet, and no cabinet can observe the lamps of
 * another.
 */
export const createSimulatedNodes = (options: LayoutOptions): Map<string, SimulatedNode> => {
  const nodesById = new Map<string, SimulatedNode>();
  const { offsetMsMax, driftPpmMax } = options.clocks ?? { offsetMsMax: 0, driftPpmMax: 0 };
  const rng = createRandom(options.seed, 'clocks');
  for (const intersection of options.district.intersections) {
    const intersectionLamps = new IntersectionLamps(options, intersection);
    for (const id of nodesOf(intersection)) {
      if (nodesById.has(id)) continue;
      const clock = new HostClock(options.virtual, {
        offsetMs: rng.between(0, offsetMsMax),
        driftPpm: rng.between(-driftPpmMax, driftPpmMax),
      });
      nodesById.set(
        id,
        createSimulatedNode(options, id, {
          clock,
          cabinet: intersectionLamps.createCabinet(id, clock),
        }),
      );
    }
  }
  return nodesById;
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

  createCabinet(node: string, clock: HostClock): Cabinet {
    const { journal, wall, invariants } = this.#options;
    return new Cabinet({
      intersection: this.#intersection,
      clock,
      onLampsChanged: (lamps, by) => this.#onLampsChanged(node, lamps, by),
      report: (message) => journal?.({ t: wall(), node, kind: 'error', message }),
      onDisobeyed: (message) => invariants.violate('lamp commands are obeyed', node, message),
    });
  }

  #onLampsChanged(
    node: string,
    lamps: Lamps,
    { byHardware, byOrder, byFallback }: LampChangeCause,
  ): void {
    const { journal, wall, invariants, onLampsChanged } = this.#options;
    const { id, nodes } = this.#intersection;
    for (const [group, lamp] of Object.entries(lamps)) {
      if (!nodes || nodes[group] === node) this.#lamps[group] = lamp;
    }
    const merged = { ...this.#lamps };
    const line = { t: wall(), intersection: id, lamps: merged, ...(byOrder && { byOrder }) };
    journal?.({ ...line, node, kind: 'lamps', ...(byFallback && { byFallback }) });
    onLampsChanged?.(line);
    invariants.lamps(line, node, byHardware);
  }
}

/**
 * Creates an observer on a host of its own. The invariant checker ignores its events. As in
 * `runtime/district/operator/observer-node.ts`, it restarts with an empty log when it moves to another
 * cluster, and when its log conflicts with the leader's.
 *
 * @param start Starts the observer's next incarnation.
 */
export const createSimulatedObserver = (
  options: LayoutOptions,
  id: string,
  start: () => void,
): SimulatedNode => {
  const { seed, virtual, network, district, machines, invariants, wall } = options;
  const ignore = () => {};
  let cluster = '';
  const moveTo = (group: string) => {
    observer.kill();
    observer.disk.rewrite(() => [{ key: 'group', value: { group, voters: [] } }]);
    start();
  };
  const observer: SimulatedNode = new SimulatedNode({
    id,
    district: { ...district, intersections: [], links: [], plans: [] },
    machines,
    clock: new HostClock(virtual, { offsetMs: 0, driftPpm: 0 }),
    disk: new Disk({ clock: virtual, random: createRandom(seed, `disk ${id}`) }),
    cabinet: undefined,
    transport: network.transport(id),
    wall,
    hasContents: false,
    isObserver: true,
    heard: (incarnation, event) => {
      if (event.type === 'genesis.formed') cluster = event.group;
      if (event.type !== 'replica.diverged') return;
      // The node must not be stopped while its bus delivers an event.
      virtual.setTimeout(() => {
        if (observer.standing === 'running' && observer.observed === incarnation) moveTo(cluster);
      }, 0);
    },
    yielded: moveTo,
    onConfigurationChanged: ignore,
    onSequence: ignore,
    outlived: ignore,
    failed: (reason) => invariants.violate('nodes do not fail', id, reason),
    reportBusyLoop: (message) => invariants.violate('nodes come to rest', id, message),
  });
  return observer;
};

const createSimulatedNode = (
  options: LayoutOptions,
  id: string,
  { clock, cabinet }: { clock: HostClock; cabinet: Cabinet },
): SimulatedNode => {
  const { seed, virtual, network, district, invariants, journal, hasContents, wall } = options;
  return new SimulatedNode({
    id,
    district,
    machines: options.machines,
    clock,
    disk: new Disk({ clock: virtual, random: createRandom(seed, `disk ${id}`) }),
    cabinet,
    transport: network.transport(id),
    wall,
    startWallMs: options.startWallMs,
    journal,
    hasContents,
    seal: options.seal,
    stopwatch: options.stopwatch,
    directForecasts: options.hasDirectForecasts ? createDirectForecasts(district, id) : undefined,
    heard: (node, event) => invariants.heard(node, event),
    yielded: () => options.onClusterChanged(id),
    onConfigurationChanged: () => options.onRedescribed(id),
    onSequence: (node, running) => invariants.maintenance.checkSequence(node, running),
    outlived: (by) => options.onSuperseded(id, by),
    failed: (reason) => invariants.violate('nodes do not fail', id, reason),
    reportBusyLoop: (message) => invariants.violate('nodes come to rest', id, message),
  });
};
