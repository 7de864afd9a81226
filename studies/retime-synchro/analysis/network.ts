/** The signals of a capacity analysis: their approaches, and the streets that carry platoons. */

import { NEIGHBOUR_DISTANCE_MAX_M, traceUpstream } from '../../../formats/synchro/import/links.ts';
import { readCalls } from '../../../formats/synchro/utdf/calls.ts';
import type { Warn } from '../../../formats/synchro/utdf/cells.ts';
import type { Controller } from '../../../formats/synchro/utdf/controller.ts';
import type { LaneColumn } from '../../../formats/synchro/utdf/lane-column.ts';
import { readLaneColumns } from '../../../formats/synchro/utdf/lanes.ts';
import { ALL_HEADINGS, type Heading } from '../../../formats/synchro/utdf/movements.ts';
import type { Streets } from '../../../formats/synchro/utdf/streets.ts';
import {
  type Approach,
  connectSignals,
  groupsOf,
  type Signal,
  sumFlows,
} from '../../../machines/signals/timing-search/model/network.ts';
import { selectPhases } from '../../../machines/signals/timing-search/model/phases.ts';
import type {
  LinkInput,
  Phase,
  Timing,
} from '../../../machines/signals/timing-search/model/search-input.ts';
import { fitsCycle } from '../../../machines/signals/timing-search/search/requirements.ts';
import { DILEMMA_ZONE } from '../../../protocol/district/signal-rules.ts';
import { buildLaneGroups, isImpossible, type SynchroGroup } from './lane-groups.ts';

/** A controller with its traffic. */
export interface SynchroSignal extends Signal {
  readonly controller: Controller;
  /** The names of its streets. */
  readonly name: string;
  readonly columns: readonly LaneColumn[];
  readonly approaches: readonly SynchroApproach[];
  /** Describes the counts that are missing, if any are. */
  readonly missingCounts: string | undefined;
}

export interface SynchroApproach extends Approach {
  readonly signal: SynchroSignal;
  readonly node: string;
  readonly heading: Heading;
  readonly street: string;
  groups: readonly SynchroGroup[];
  link?: LinkInput | undefined;
}

/** A street between two signalised nodes of the file. */
export interface SignalLink {
  readonly from: Controller;
  readonly to: Controller;
  readonly node: string;
  readonly heading: Heading;
  readonly route: NonNullable<ReturnType<typeof traceUpstream>>;
}

const CONTROLS = { fixed: 'fixed', actuated: 'free', coordinated: 'coordinated' } as const;
/** The recall for each value of the UTDF record `Recall`. */
export const RECALLS = [undefined, 'minimum', 'pedestrian', 'maximum', 'rest-in-walk'] as const;

/** True if a controller keeps no common time with its neighbours. */
export const isUncoordinated = ({ control }: Controller): boolean => control === 'actuated';

export const areCoordinated = (a: Controller, b: Controller): boolean =>
  !isUncoordinated(a) && !isUncoordinated(b) && fitsCycle(a.cycleS, b.cycleS);

/** Gives `phases` the times and the order that they have in `timing`. */
const applyTiming = <P extends PhaseTimes>(phases: readonly P[], timing: AnyTiming) => ({
  cycleS: timing.cycleS,
  offsetS: timing.offsetS,
  phases: phases.map((phase, k) => {
    const { position, startS, splitS } = timing.phases[k] ?? phase;
    return { ...phase, position, startS, splitS };
  }),
});

type PhaseTimes = Pick<Phase, 'position' | 'startS' | 'splitS'>;
type AnyTiming = Omit<Timing, 'phases'> & { readonly phases: readonly PhaseTimes[] };

export const toController = ({ controller }: SynchroSignal, timing: Timing): Controller => ({
  ...controller,
  ...applyTiming(controller.phases, timing),
});

export const toTiming = ({ timing }: Signal, controller: AnyTiming): Timing =>
  applyTiming(timing.phases, controller);

export const findSignalLinks = (
  streets: Streets,
  controllers: readonly Controller[],
): SignalLink[] => {
  const owners = new Map(
    controllers.flatMap((one) => one.nodes.map((node) => [node, one] as const)),
  );
  return [...owners].flatMap(([node, to]) =>
    ALL_HEADINGS.flatMap((heading) => {
      const route = traceUpstream(streets, { node, heading }, (at) => owners.has(at));
      const from = route && owners.get(route.from);
      return from && route.lengthM <= NEIGHBOUR_DISTANCE_MAX_M
        ? { from, to, node, heading, route }
        : [];
    }),
  );
};

interface Source {
  readonly streets: Streets;
  readonly links: readonly SignalLink[];
  readonly warn: Warn;
  /** Returns the timing that a controller runs today. By default, that is the one of the file. */
  readonly readTiming?: (controller: Controller) => AnyTiming;
}

export const buildNetwork = (
  controllers: readonly Controller[],
  source: Source,
): SynchroSignal[] => {
  const signals = new Map(controllers.map((one) => [one.id, buildSignal(one, source)]));
  for (const link of source.links) setLink(signals, link);
  connectSignals([...signals.values()]);
  return [...signals.values()];
};

const buildSignal = (
  controller: Controller,
  { streets, warn, readTiming = (one) => one }: Source,
): SynchroSignal => {
  const { id, nodes, control = 'fixed', referencePhases } = controller;
  const byNode = new Map(
    nodes.map((node) => [
      node,
      readLaneColumns(streets.tables, node, warn).map((one) => inheritPhases(one, controller)),
    ]),
  );
  const groups = [...byNode].flatMap(([node, columns]) =>
    buildLaneGroups(
      columns,
      controller,
      (heading) => (streets.readSpeedMps({ node, heading }) ?? 0) >= DILEMMA_ZONE.fromMps,
    ),
  );
  const calls = readCalls(streets.tables, controller, warn);
  const phases = controller.phases.map(({ isSingleEntry, hasPushButton, ...phase }) => ({
    ...phase,
    recall: RECALLS[phase.recall],
    hasDualEntry: calls.dualEntry.includes(phase.number),
    pedestriansPerHour: calls.pedestriansPerHour.get(phase.number) ?? 0,
  }));
  const missingCounts = describeMissingCounts(controller, byNode);
  const approaches: SynchroApproach[] = [];
  const signal: SynchroSignal = {
    id,
    control: CONTROLS[control],
    timing: applyTiming(phases, readTiming(controller)),
    referencePhases,
    isSemiActuated: calls.isSemiActuated,
    hasCounts: !missingCounts,
    hasImpossibleCounts: !missingCounts && groups.some(isImpossible),
    approaches,
    controller,
    name: streets.readName(nodes),
    columns: [...byNode.values()].flat(),
    missingCounts,
  };
  for (const node of nodes) {
    for (const heading of ALL_HEADINGS) {
      const own = groups.filter(({ column }) => column.node === node && column.heading === heading);
      const name = streets.tables.links.get(node)?.get('name')?.get(heading) ?? '';
      const street = name.replace(/\p{Cc}/gu, ' ');
      if (own.length > 0)
        approaches.push({ signal, node, heading, street, groups: own, downstream: [] });
    }
  }
  return signal;
};

/** Lanes without a timed phase get the signal that the import shows them: that of the lane they share. */
const inheritPhases = (column: LaneColumn, { phases, movements }: Controller): LaneColumn => {
  const { node, heading, turn, to, lanes, protectedBy, permittedBy } = column;
  if (lanes === 0 || selectPhases(phases, [...protectedBy, ...permittedBy]).length > 0)
    return column;
  const movement = movements.find(
    (one) => one.node === node && one.heading === heading && one.turn === turn && one.to === to,
  );
  return movement ? { ...column, protectedBy: [], permittedBy: movement.permittedBy } : column;
};

/** Synchro writes zeros for a node that was never counted. */
const describeMissingCounts = (
  { movements }: Controller,
  byNode: ReadonlyMap<string, readonly LaneColumn[]>,
): string | undefined => {
  for (const [node, columns] of byNode) {
    const subject = byNode.size > 1 ? `node ${node}` : 'it';
    if (columns.every(({ volumeVph }) => !volumeVph)) return `${subject} has no counts`;
    const isServed = ({ lanes, heading, to }: LaneColumn) =>
      lanes > 0 ||
      movements.some((one) => one.node === node && one.heading === heading && one.to === to);
    const empty = columns.filter((column) => column.volumeVph === undefined && isServed(column));
    if (empty.length > 0)
      return `${subject} has no count for ${empty.map(({ key }) => key.toUpperCase()).join(', ')}`;
  }
  return undefined;
};

const setLink = (
  signals: ReadonlyMap<string, SynchroSignal>,
  { from, to, node, heading, route }: SignalLink,
): void => {
  const signal = signals.get(from.id);
  const target = signals
    .get(to.id)
    ?.approaches.find((one) => one.node === node && one.heading === heading);
  if (!signal || !target) return;
  const sources = groupsOf(signal)
    .filter(({ column }) => column.node === route.from)
    .map(({ id, column, streams, flowVph }) => ({
      group: id,
      share:
        flowVph > 0
          ? sumFlows(streams.filter((one) => one.column.to === route.next)) / flowVph
          : Number(column.to === route.next),
    }));
  const { lengthM, speedMps } = route;
  target.link = { from: from.id, lengthM, travelS: lengthM / speedMps, sources };
};
