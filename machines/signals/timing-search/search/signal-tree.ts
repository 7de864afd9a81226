/**
 * Joins neighbouring signals into systems, each with a spanning tree of its busiest streets. Shifting
 * all signals beyond one street of the tree changes the progression on that street alone, unless
 * the system is a grid.
 */

import { type GreenWindow, maximiseBandwidth } from '../../coordination/bandwidth.ts';
import { findCommonCycleS } from '../../coordination/own-cycle.ts';
import {
  type Approach,
  type Feeder,
  phaseNumbersOf,
  type Signal,
  sumFlows,
} from '../model/network.ts';
import { changeOf, selectPhases } from '../model/phases.ts';
import type { LaneGroup, Timing } from '../model/search-input.ts';

/** The signals of a system, each with its parent in the tree. Parents come before their children. */
export type SignalTree = ReadonlyMap<Signal, Signal | undefined>;

const listNeighbours = (signal: Signal) =>
  signal.approaches
    .flatMap((approach) => [approach, ...approach.downstream])
    .flatMap(({ signal: to, feeder }) =>
      feeder
        ? {
            parent: signal,
            child: to === signal ? feeder.signal : to,
            weight: sumFlows(feeder.sources) / feeder.travelS,
          }
        : [],
    );

/**
 * Prim's algorithm. The root of each tree is the first of its signals in `signals`. The signals of
 * each of `groups` are in one tree, even if no platoon connects them.
 */
export const buildSignalTrees = (
  signals: readonly Signal[],
  groups: readonly (readonly Signal[])[] = [],
): SignalTree[] => {
  const listEdges = (parent: Signal) => [
    ...groups
      .filter((group) => group.includes(parent))
      .flatMap((group) => group.map((child) => ({ parent, child, weight: 0 }))),
    ...listNeighbours(parent),
  ];
  const trees: SignalTree[] = [];
  for (const root of signals) {
    if (trees.some((tree) => tree.has(root))) continue;
    const tree = new Map<Signal, Signal | undefined>([[root, undefined]]);
    const frontier = listEdges(root);
    while (frontier.length > 0) {
      const edge = frontier.sort((a, b) => a.weight - b.weight).pop();
      if (!edge || tree.has(edge.child) || !signals.includes(edge.child)) continue;
      tree.set(edge.child, edge.parent);
      frontier.push(...listEdges(edge.child));
    }
    trees.push(tree);
  }
  return trees;
};

/** Returns a signal and its descendants, as far as they are movable. */
export const findBranch = (
  tree: SignalTree,
  top: Signal,
  isMovable: (signal: Signal) => boolean,
): Set<Signal> => {
  const branch = new Set([top]);
  for (const [signal, parent] of tree)
    if (parent && branch.has(parent) && isMovable(signal)) branch.add(signal);
  return branch;
};

type TimedSignal = readonly [Signal, Timing];

/** Returns the offset of `child` that gives the widest bands between it and `parent`. */
export const findBandOffsetS = (parent: TimedSignal, child: TimedSignal): number => {
  const cycleS = findCommonCycleS(parent[1].cycleS, child[1].cycleS);
  const [out, back] = [findPassage(parent, child), findPassage(child, parent)];
  const main = out ?? back;
  if (!cycleS || !main) return child[1].offsetS;
  const reverse = out && back;
  const stops = [
    { out: main.from, outS: 0, ...(reverse && { back: reverse.to, backS: 0 }) },
    {
      out: main.to,
      outS: main.travelS,
      ...(reverse && { back: reverse.from, backS: reverse.travelS }),
    },
  ];
  const [firstS = 0, secondS = 0] = maximiseBandwidth(
    stops,
    cycleS,
    (reverse?.flowVph ?? 0) / main.flowVph,
  ).offsetsS;
  return child[1].offsetS + Math.round(out ? secondS - firstS : firstS - secondS);
};

/** Describes the busiest stream from one signal to the next. */
const findPassage = ([source, from]: TimedSignal, [target, to]: TimedSignal) => {
  const approach = target.approaches.find(
    (one): one is Approach & { feeder: Feeder } => one.feeder?.signal === source,
  );
  if (!approach) return undefined;
  const findBusiest = <T extends { flowVph: number }>(some: readonly T[]) =>
    some.reduce((a, b) => (b.flowVph > a.flowVph ? b : a));
  const { group, flowVph } = findBusiest(approach.feeder.sources);
  return {
    flowVph,
    travelS: approach.feeder.travelS,
    from: findGreen(group, from),
    to: findGreen(findBusiest(approach.groups), to),
  };
};

const findGreen = (group: LaneGroup, { phases, offsetS, cycleS }: Timing): GreenWindow => {
  const [phase] = selectPhases(phases, phaseNumbersOf(group)).sort((a, b) => b.splitS - a.splitS);
  return phase
    ? { fromS: offsetS + phase.startS, lengthS: phase.splitS - changeOf(phase) }
    : { fromS: 0, lengthS: cycleS };
};
