/** What technicians and operators do to a simulated district: replace boards, change and retire. */

import { assert } from '../../protocol/assert.ts';
import { isRetired } from '../../protocol/cluster/roster.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Command, State } from '../../protocol/district/log/log-commands.ts';
import { buildRetireCommand, descriptionOf } from '../../protocol/district/log/roster.ts';
import { intersectionOf, isShared, nodesOf } from '../../protocol/district/queries.ts';
import type { Simulation } from '../district/simulation.ts';
import { canLoseDisk } from './survivable-losses.ts';

export interface Replacement {
  readonly node: string;
  /** `old`: the file before all changes. `wrong`: a file that was never approved. */
  readonly file: 'old' | 'wrong';
  /** True if the board boots without a network, and bootstraps a cluster of its own. */
  readonly isApart: boolean;
}

/** Interval at which a technician looks whether a retirement has taken effect. */
const REVISIT_MS = 3_000;

const findIntersection = ({ district }: Simulation, node: string): Intersection => {
  const intersection = intersectionOf(district, node);
  assert(intersection, `${node} has no intersection`);
  return intersection;
};

const stateOf = (simulation: Simulation, node: string): State | undefined =>
  simulation.node(node).observed.replica()?.state;

export const shiftMaximumGreens = (intersection: Intersection, byS: number): Intersection => ({
  ...intersection,
  groups: intersection.groups.map((group) => ({ ...group, maxGreenS: group.maxGreenS + byS })),
});

/**
 * Drops a conflict. A shared intersection only gets other times, because boards with a wrong file
 * could form a majority of its nodes, and nothing protects against that.
 */
export const falsifyDescription = (intersection: Intersection): Intersection =>
  isShared(intersection)
    ? shiftMaximumGreens(intersection, 0.5)
    : { ...intersection, conflicts: intersection.conflicts.slice(1) };

/** Starts a node on an empty board. Returns a function that connects a board that booted apart. */
export const installBoard = (simulation: Simulation, { node, file, isApart }: Replacement) => {
  const { district } = simulation;
  const own = findIntersection(simulation, node);
  const configured = file === 'wrong' ? falsifyDescription(own) : own;
  if (digestOf(configured) !== digestOf(own))
    simulation.invariants.maintenance.addWrongFile(configured);
  const others = isApart ? simulation.ids.filter((id) => id !== node) : [];
  const ways = others.flatMap((id) => [[node, id] as const, [id, node] as const]);
  simulation.kill(node);
  for (const way of ways) simulation.cut(...way);
  simulation.node(node).file = {
    ...district,
    ...(isApart && { expect: 1 }),
    intersections: district.intersections.map((one) => (one === own ? configured : one)),
  };
  simulation.restart(node, { wipe: true });
  return () => {
    for (const way of ways) simulation.mend(...way);
  };
};

/** Replaces a board, provided that the district is complete and survives the loss of its store. */
export const replaceBoard = (simulation: Simulation, replacement: Replacement): (() => void) => {
  const { node } = replacement;
  const isComplete = simulation
    .running()
    .some((id) => stateOf(simulation, id)?.members.length === simulation.ids.length);
  const isAwake = !simulation.node(node).clock.isSuspended;
  if (!isComplete || !isAwake || !canLoseDisk(simulation, node)) return () => {};
  return installBoard(simulation, replacement);
};

/** Submits a command through a node, and has the invariant checker follow it. */
export const submitAsOperator = (simulation: Simulation, node: string, given: Command): void => {
  const requestId = `${given.kind}.${digestOf([given, simulation.now()])}`;
  const command = { ...given, requestId, by: { user: requestId } };
  simulation.node(node).submit(command, simulation.invariants.maintenance.submitted(command));
};

/** Lengthens the maximum greens of a node's intersection. The files stay as they are. */
export const changeIntersection = (simulation: Simulation, node: string): void => {
  const own = findIntersection(simulation, node);
  const state = stateOf(simulation, node);
  const agreed = state && descriptionOf(state, own.id);
  if (!agreed) return;
  const nowMs = Math.round(simulation.now());
  submitAsOperator(simulation, node, {
    kind: 'district.admit',
    node,
    store: simulation.node(node).disk.storeId,
    intersection: shiftMaximumGreens(own, 1 + (nowMs % 9_973) / 1_000),
    links: [],
    change: { id: `change.${nowMs}`, from: digestOf(agreed) },
  });
};

/** Retires a node or its intersection. Returns a function that adds them again with new boards. */
export const retire = (
  simulation: Simulation,
  { node, withIntersection }: { readonly node: string; readonly withIntersection: boolean },
): (() => void) => {
  const own = findIntersection(simulation, node);
  const client = simulation.running().find((id) => id !== node);
  const state = client !== undefined && stateOf(simulation, client);
  if (!state) return () => {};
  const retirement = withIntersection
    ? { nodes: [], intersections: [own.id] }
    : { nodes: [node], intersections: [] };
  submitAsOperator(simulation, client, buildRetireCommand(state, retirement));
  const revisit = () => {
    simulation.at(simulation.now() + REVISIT_MS, revisit);
    for (const id of nodesOf(own).filter((one) => isRemoved(simulation, one))) {
      installBoard(simulation, { node: id, file: 'old', isApart: false });
    }
  };
  return revisit;
};

/** True if a node's store is retired, and has lost its vote. */
const isRemoved = (simulation: Simulation, node: string): boolean => {
  const { disk, clock } = simulation.node(node);
  const states = simulation.running().flatMap((id) => stateOf(simulation, id) ?? []);
  const isOut = (state: State) =>
    isRetired(state, { node, store: disk.storeId }) &&
    state.voters.every(({ store }) => store !== disk.storeId);
  return !clock.isSuspended && states.some(isOut);
};
