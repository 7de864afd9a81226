/** The signals of a capacity analysis: their approaches, and the streets that carry platoons. */

import { NEIGHBOUR_DISTANCE_MAX_M, traceUpstream } from '../../../formats/synchro/import/links.ts';
import { type Calls, readCalls } from '../../../formats/synchro/utdf/calls.ts';
import type { Warn } from '../../../formats/synchro/utdf/cells.ts';
import type { Controller } from '../../../formats/synchro/utdf/controller.ts';
import type { LaneColumn } from '../../../formats/synchro/utdf/lane-column.ts';
import { readLaneColumns } from '../../../formats/synchro/utdf/lanes.ts';
import { ALL_HEADINGS, type Heading } from '../../../formats/synchro/utdf/movements.ts';
import { selectPhases } from '../../../formats/synchro/utdf/phases.ts';
import type { Streets } from '../../../formats/synchro/utdf/streets.ts';
import { buildLaneGroups, type LaneGroup, sumFlows } from './lane-groups.ts';

/** A controller with its traffic. */
export interface Signal {
  readonly controller: Controller;
  readonly calls: Calls;
  /** The names of its streets. */
  readonly name: string;
  readonly columns: readonly LaneColumn[];
  readonly approaches: Approach[];
  /** Describes the counts that are missing, if any are. */
  readonly missingCounts: string | undefined;
}

export interface Approach {
  readonly signal: Signal;
  readonly node: string;
  readonly heading: Heading;
  readonly street: string;
  groups: readonly LaneGroup[];
  /** The street from the previous signal, if that signal is in the network. */
  feeder?: Feeder;
  /** The approaches that its traffic reaches next. */
  readonly downstream: Approach[];
}

export interface Feeder {
  readonly signal: Signal;
  readonly lengthM: number;
  readonly travelS: number;
  /** The flows that enter the street from the lane groups of the previous signal. */
  readonly sources: readonly {
    readonly approach: Approach;
    readonly group: LaneGroup;
    readonly flowVph: number;
  }[];
}

/** A street between two signalised nodes of the file. */
export interface SignalLink {
  readonly from: Controller;
  readonly to: Controller;
  readonly node: string;
  readonly heading: Heading;
  readonly route: NonNullable<ReturnType<typeof traceUpstream>>;
}

/** Traffic is carried through at most this many consecutive signals without counts. */
const UNCOUNTED_RUN_MAX = 3;

export const groupsOf = ({ approaches }: Signal): LaneGroup[] =>
  approaches.flatMap(({ groups }) => groups);

/** True if a controller keeps no common time with its neighbours. */
export const runsFree = ({ control }: Controller): boolean => control === 'actuated';

export const isActuated = ({ control }: Controller): boolean =>
  control === 'actuated' || control === 'coordinated';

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

export const buildNetwork = (
  controllers: readonly Controller[],
  { streets, links, warn }: { streets: Streets; links: readonly SignalLink[]; warn: Warn },
): Signal[] => {
  const signals = new Map(controllers.map((one) => [one, buildSignal(one, streets, warn)]));
  const approaches = [...signals.values()].flatMap((signal) => signal.approaches);
  const connect = () => {
    for (const link of links) setFeeder(signals, link);
  };
  connect();
  for (let round = 0; round < UNCOUNTED_RUN_MAX; round += 1) {
    approaches.forEach(assumeThroughTraffic);
    connect();
  }
  for (const approach of approaches) {
    for (const source of new Set(approach.feeder?.sources.map((one) => one.approach)))
      source.downstream.push(approach);
  }
  return [...signals.values()];
};

const buildSignal = (controller: Controller, streets: Streets, warn: Warn): Signal => {
  const { nodes } = controller;
  const byNode = new Map(
    nodes.map((node) => [
      node,
      readLaneColumns(streets.tables, node, warn).map((one) => inheritPhases(one, controller)),
    ]),
  );
  const signal: Signal = {
    controller,
    calls: readCalls(streets.tables, controller, warn),
    name: streets.readName(nodes),
    columns: [...byNode.values()].flat(),
    approaches: [],
    missingCounts: describeMissingCounts(controller, byNode),
  };
  for (const [node, columns] of byNode) {
    const all = buildLaneGroups(columns, controller);
    for (const heading of ALL_HEADINGS) {
      const groups = all.filter(({ column }) => column.heading === heading);
      const street = (streets.tables.links.get(node)?.get('name')?.get(heading) ?? '').replace(
        /\p{Cc}/gu,
        ' ',
      );
      if (groups.length > 0)
        signal.approaches.push({ signal, node, heading, street, groups, downstream: [] });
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

const setFeeder = (
  signals: ReadonlyMap<Controller, Signal>,
  { from, to, node, heading, route }: SignalLink,
): void => {
  const signal = signals.get(from);
  const target = signals
    .get(to)
    ?.approaches.find((one) => one.node === node && one.heading === heading);
  if (!signal || !target) return;
  const sources = signal.approaches
    .filter((approach) => approach.node === route.from)
    .flatMap((approach) =>
      approach.groups.map((group) => ({
        approach,
        group,
        flowVph: sumFlows(group.streams.filter(({ column }) => column.to === route.next)),
      })),
    )
    .filter(({ flowVph }) => flowVph > 0);
  if (sources.length > 0)
    target.feeder = {
      signal,
      sources,
      lengthM: route.lengthM,
      travelS: route.lengthM / route.speedMps,
    };
};

/**
 * A signal without counts still stops its neighbours' platoons. They are assumed to go straight on,
 * so that the search keeps them in step with it. These flows are never reported.
 */
const assumeThroughTraffic = (approach: Approach): void => {
  const { signal, feeder, groups } = approach;
  if (!signal.missingCounts || !feeder || sumFlows(groups) > 0) return;
  const flowVph = sumFlows(feeder.sources);
  approach.groups = groups.map((group) =>
    group.column.turn === 's'
      ? { ...group, flowVph, streams: [{ column: group.column, volumeVph: 0, flowVph }] }
      : group,
  );
};
