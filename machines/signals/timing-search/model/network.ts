/** Connects the signals of the input by the streets that carry their platoons. */

import { DILEMMA_ZONE } from '../../../../protocol/district/signal-rules.ts';
import { memoise } from '../../../../protocol/memoise.ts';
import type { ApproachInput, LaneGroup, RouteInput, SignalDescription } from './search-input.ts';

export interface Signal extends SignalDescription {
  readonly approaches: readonly Approach[];
}

export interface Approach extends ApproachInput {
  readonly signal: Signal;
  groups: readonly LaneGroup[];
  /** The street from the previous signal, if that signal is in the network and sends traffic. */
  feeder?: Feeder;
  /** The approaches that its traffic reaches next. */
  readonly downstream: Approach[];
}

export interface Feeder {
  readonly signal: Signal;
  readonly lengthM: number;
  readonly travelS: number;
  /** The flows that enter the street from the lane groups of the previous signal. */
  readonly sources: readonly (Lanes & { readonly flowVph: number })[];
}

export interface Lanes {
  readonly approach: Approach;
  readonly group: LaneGroup;
}

/** A stop line that through traffic passes. */
export interface ThroughStop extends Omit<RouteInput['stops'][number], 'signal' | 'group'> {
  readonly signal: Signal;
  readonly lanes: Lanes | undefined;
}

/** One direction of a street. */
export interface Route extends Omit<RouteInput, 'stops'> {
  readonly stops: readonly ThroughStop[];
}

/** Traffic is carried through at most this many consecutive signals without counts. */
const UNCOUNTED_RUN_MAX = 3;

export const sumFlows = (streams: readonly { readonly flowVph: number }[]): number =>
  streams.reduce((sum, { flowVph }) => sum + flowVph, 0);

export const groupsOf = <G>(signal: {
  readonly approaches: readonly { readonly groups: readonly G[] }[];
}): G[] => signal.approaches.flatMap(({ groups }) => groups);

export const phaseNumbersOf = memoise(
  ({ protectedBy, permittedBy }: LaneGroup): readonly number[] => [...protectedBy, ...permittedBy],
);

/** True if a signal keeps no common time with its neighbours. */
export const runsFree = ({ control }: Signal): boolean => control === 'free';

/** True if the figures of a signal count towards the result. */
export const hasUsableCounts = ({ hasCounts, hasImpossibleCounts }: Signal): boolean =>
  hasCounts && !hasImpossibleCounts;

export const findLanes = ({ approaches }: Signal, id: string | undefined): Lanes | undefined =>
  approaches
    .flatMap((approach) => approach.groups.map((group) => ({ approach, group })))
    .find(({ group }) => group.id === id);

/** Returns a signal that `connectSignals` has yet to connect. */
export const createSignal = (description: SignalDescription): Signal => {
  const approaches: Approach[] = [];
  const signal = { ...description, approaches };
  for (const { groups, link } of description.approaches)
    approaches.push({ signal, groups, link, downstream: [] });
  return signal;
};

/** Sets the feeder of each approach, and the approaches downstream of it. */
export const connectSignals = (signals: readonly Signal[]): void => {
  const byId = new Map(signals.map((signal) => [signal.id, signal]));
  const approaches = signals.flatMap((signal) => signal.approaches);
  for (let round = 0; round <= UNCOUNTED_RUN_MAX; round += 1) {
    approaches.forEach(assumeThroughTraffic);
    for (const approach of approaches) setFeeder(approach, byId);
  }
  for (const approach of approaches) {
    for (const source of new Set(approach.feeder?.sources.map((one) => one.approach)))
      source.downstream.push(approach);
  }
};

const setFeeder = (approach: Approach, signals: ReadonlyMap<string, Signal>): void => {
  const { link } = approach;
  const signal = link && signals.get(link.from);
  if (!signal) return;
  const sources = link.sources.flatMap(({ group, share }) => {
    const lanes = findLanes(signal, group);
    const flowVph = Math.round(share * (lanes?.group.flowVph ?? 0));
    return lanes && flowVph > 0 ? { ...lanes, flowVph } : [];
  });
  if (sources.length > 0)
    approach.feeder = { signal, sources, lengthM: link.lengthM, travelS: link.travelS };
};

/**
 * A signal without counts still stops its neighbours' platoons. They are assumed to go straight on,
 * so that the search keeps them in step with it. These flows count towards every decision and the risks,
 * but not towards the reported delay and stops.
 */
const assumeThroughTraffic = (approach: Approach): void => {
  const { signal, feeder, groups } = approach;
  if (signal.hasCounts || !feeder || sumFlows(groups) > 0) return;
  const flowVph = sumFlows(feeder.sources);
  const fastVph = feeder.lengthM / feeder.travelS >= DILEMMA_ZONE.fromMps ? flowVph : 0;
  approach.groups = groups.map((group) =>
    group.turn === 'through' ? { ...group, flowVph, fastVph } : group,
  );
};
