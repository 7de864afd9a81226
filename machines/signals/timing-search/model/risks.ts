/**
 * Predicts the two risks that a timing changes, from the arrivals in each second.
 *
 * A driver is in the dilemma zone if the amber begins a few seconds before the arrival. A permitted
 * left turn is caught if it has found no gap when its green ends, and an oncoming vehicle arrives
 * during the amber. Its queue is stepped as that of a turn on red is (`turns-on-red.ts`), against the
 * oncoming platoons. Neither prediction has a fitted constant.
 */

import { remainderOf, sumOf } from '../../../../protocol/arithmetic.ts';
import { DILEMMA_ZONE } from '../../../../protocol/district/signal-rules.ts';
import { createRecentCache, memoise } from '../../../../protocol/memoise.ts';
import { createProfile, repeatProfile } from '../../coordination/flow-profile.ts';
import { LEFT_TURN_GAPS } from './capacity-profiles.ts';
import { type Approach, findLanes, type Lanes, phaseNumbersOf } from './network.ts';
import { changeOf, isContinued, selectPhases } from './phases.ts';
import { addProfile, computeArrivals, measureLongest, type Traffic, timingOf } from './platoons.ts';
import type { LaneGroup, Risks, Timing } from './search-input.ts';

/** Returns the risks of the lane groups of some approaches. */
export const countRisks = (approaches: readonly Approach[], traffic: Traffic): Risks => {
  let [dilemmaDrivers, caughtTurns] = [0, 0];
  for (const approach of approaches) {
    if (approach.signal.hasImpossibleCounts) continue;
    for (const group of approach.groups) {
      if (group.fastVph > 0) dilemmaDrivers += countDilemmaDrivers({ approach, group }, traffic);
      if (group.leftTurn) caughtTurns += countCaughtTurns({ approach, group }, traffic);
    }
  }
  return { dilemmaDrivers, caughtTurns };
};

/** A step of a search leaves most lane groups unchanged. */
const cacheDrivers = createRecentCache<LaneGroup, number>(4);
const cacheTurns = createRecentCache<LaneGroup, number>(4);

/** Lists the ambers with which `numbers` end a green, in the first `lengthS` of the average cycles. */
const listAmbers = (
  group: LaneGroup,
  numbers: readonly number[],
  { phases, cycleS }: Timing,
  lengthS: number,
) => {
  const own = selectPhases(phases, phaseNumbersOf(group));
  return selectPhases(own, numbers)
    .filter((phase) => !isContinued(phase, own, cycleS))
    .flatMap((phase) =>
      Array.from({ length: Math.round(lengthS / cycleS) }, (_, k) => {
        const fromS = k * cycleS + phase.startS + phase.splitS - changeOf(phase);
        return { fromS, untilS: fromS + phase.amberS };
      }),
    );
};

/** Returns the arrivals between two times, in seconds of the mean flow. */
const sumArrivalsS = (
  arrivals: Float64Array | undefined,
  fromS: number,
  untilS: number,
): number => {
  let sumS = 0;
  for (let k = Math.floor(fromS); k < untilS; k += 1)
    sumS += (Math.min(untilS, k + 1) - Math.max(fromS, k)) * (arrivals?.[k % arrivals.length] ?? 1);
  return sumS;
};

/** A discharge keeps its identity until its arrivals or its greens change. */
const findDischarge = ({ approach, group }: Lanes, { discharges }: Traffic) =>
  discharges.get(approach)?.get(group);

const countDilemmaDrivers = (lanes: Lanes, traffic: Traffic): number => {
  const { approach, group } = lanes;
  return cacheDrivers(group, [findDischarge(lanes, traffic)], () => {
    const { running } = timingOf(approach.signal, traffic);
    const arrivals = computeArrivals(approach, traffic);
    const lengthS = arrivals?.length ?? running.cycleS;
    const inZoneS = listAmbers(group, phaseNumbersOf(group), running, lengthS).map(({ fromS }) =>
      sumArrivalsS(arrivals, fromS + DILEMMA_ZONE.fromS, fromS + DILEMMA_ZONE.untilS),
    );
    return (group.fastVph * sumOf(inZoneS)) / lengthS;
  });
};

const countCaughtTurns = (lanes: Lanes, traffic: Traffic): number => {
  const { approach, group } = lanes;
  const foes = findOncoming(approach).get(group) ?? [];
  const discharges = foes.map((foe) => findDischarge(foe, traffic));
  return cacheTurns(group, [findDischarge(lanes, traffic), ...discharges], () => {
    const { running, services } = timingOf(approach.signal, traffic);
    const [green, { leftTurn }] = [services.get(group)?.green, group];
    if (!green || !leftTurn || foes.length === 0) return 0;
    const arrivals = computeArrivals(approach, traffic);
    const departures = discharges.map((one) => one?.departures);
    const length = measureLongest([green, arrivals, ...departures]);
    const oncoming = createProfile(length);
    for (const [k, profile] of departures.entries())
      if (profile)
        addProfile(oncoming, repeatProfile(profile, length), (foes[k]?.group.flowVph ?? 0) / 3600);
    const turn = { green, arrivals, oncoming, turnsPerS: (leftTurn.share * group.flowVph) / 3600 };
    const permitted = phaseNumbersOf(group).filter((one) => !leftTurn.protectedBy.includes(one));
    const shares = listAmbers(group, permitted, running, length).map(({ fromS, untilS }) => {
      const inAmber = foes.map(
        (foe) =>
          (foe.group.flowVph *
            sumArrivalsS(computeArrivals(foe.approach, traffic), fromS, untilS)) /
          3600,
      );
      return computeWaitingShare(turn, fromS, untilS) * (1 - Math.exp(-sumOf(inAmber)));
    });
    return (3600 * sumOf(shares)) / length;
  });
};

/** Returns, for each lane group of an approach, the lanes to which its left turns yield. */
const findOncoming = memoise(({ signal, groups }: Approach) => {
  const list = (ids: readonly string[] = []) =>
    ids.flatMap((id) => findLanes(signal, id) ?? []).filter(({ group }) => group.flowVph > 0);
  return new Map(groups.map((group) => [group, list(group.leftTurn?.opposing)]));
});

interface Turn {
  readonly turnsPerS: number;
  readonly arrivals: Float64Array | undefined;
  readonly green: Float64Array;
  /** The oncoming vehicles that pass in each second. */
  readonly oncoming: Float64Array;
}

/**
 * Returns the probability that a turn waits when an amber begins. The same amber of the previous
 * cycle has cleared the junction. The capacity of the gaps is Siegloch's.
 */
const computeWaitingShare = (
  { turnsPerS, arrivals, green, oncoming }: Turn,
  fromS: number,
  untilS: number,
): number => {
  const { criticalS, followUpS } = LEFT_TURN_GAPS;
  const startS = oncoming.length - green.length;
  let queue = 0;
  for (let k = Math.round(startS + untilS); k <= Math.round(oncoming.length + fromS); k += 1) {
    const open = green[remainderOf(k, green.length)] ?? 0;
    const flow = oncoming[remainderOf(k, oncoming.length)] ?? 0;
    const gaps = open && (open * Math.exp(-flow * (criticalS - followUpS / 2))) / followUpS;
    const arriving = arrivals?.[remainderOf(k, arrivals.length)] ?? 1;
    queue += turnsPerS * arriving - (gaps * queue) / (1 + queue);
  }
  return queue / (1 + queue);
};
