/**
 * Predicts the two risks that a timing changes, from the arrivals in each second.
 *
 * A driver is in the dilemma zone if the amber begins a few seconds before the arrival. A permitted
 * left turn is caught if it has found no gap when its green ends, and an oncoming vehicle arrives
 * during the amber. Its queue is stepped as that of a turn on red is (`turns-on-red.ts`), against the
 * oncoming platoons. As in a study, a change counts once, even if it catches a turn from each side.
 */

import { mod, remainderOf, sumOf } from '../../../../protocol/arithmetic.ts';
import { DILEMMA_ZONE } from '../../../../protocol/district/signal-rules.ts';
import { createRecentCache, memoise } from '../../../../protocol/memoise.ts';
import { createProfile, repeatProfile } from '../../coordination/flow-profile.ts';
import { type Approach, findLanes, type Lanes, phaseNumbersOf, type Signal } from './network.ts';
import { changeOf, isContinued, selectPhases } from './phases.ts';
import { addProfile, computeArrivals, measureLongest, type Traffic, timingOf } from './platoons.ts';
import type { LaneGroup, Risks, Timing } from './search-input.ts';

/** A platoon may come this much earlier or later, mainly because actuation moves the start of its green. */
const PLATOON_ERROR_S = 8;
/** The gaps that a left turn from a main street accepts (Highway Capacity Manual, two-way stop control). */
const TURN_GAPS = {
  narrow: { criticalS: 4.1, followUpS: 2.2 },
  wide: { criticalS: 5.3, followUpS: 3.1, fromLanes: 3 },
};

export const countRisks = (signals: readonly Signal[], traffic: Traffic): Risks => {
  let [dilemmaDrivers, caughtTurns] = [0, 0];
  for (const signal of signals) {
    if (signal.hasImpossibleCounts) continue;
    const { cycleS, phases } = timingOf(signal, traffic).running;
    const cyclesPerHour = 3600 / cycleS;
    /** For each barrier, the probability that its end catches no turn. */
    const clearShares = new Map<number | undefined, number>();
    for (const approach of signal.approaches) {
      for (const group of approach.groups) {
        if (group.fastVph > 0) dilemmaDrivers += countDilemmaDrivers({ approach, group }, traffic);
        if (!group.leftTurn) continue;
        const share = Math.min(1, countCaughtTurns({ approach, group }, traffic) / cyclesPerHour);
        const barrier = phases.find(({ number }) => group.permittedBy.includes(number))?.barrier;
        clearShares.set(barrier, (clearShares.get(barrier) ?? 1) * (1 - share));
      }
    }
    for (const share of clearShares.values()) caughtTurns += cyclesPerHour * (1 - share);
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

/**
 * Returns the arrivals between two times, in seconds of the mean flow. They are averaged over the error
 * of a platoon's time, or the search would put an amber into the short gap before a platoon.
 */
const sumArrivalsS = (
  arrivals: Float64Array | undefined,
  fromS: number,
  untilS: number,
): number => {
  if (!arrivals) return untilS - fromS;
  const [firstS, lastS] = [fromS - PLATOON_ERROR_S, untilS + PLATOON_ERROR_S];
  let sumS = 0;
  for (let k = Math.floor(firstS); k < lastS; k += 1)
    sumS +=
      (Math.min(lastS, k + 1) - Math.max(firstS, k)) * (arrivals[mod(k, arrivals.length)] ?? 0);
  return (sumS * (untilS - fromS)) / (lastS - firstS);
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
    const isWide = sumOf(foes.map((foe) => foe.group.lanes)) >= TURN_GAPS.wide.fromLanes;
    const gaps = isWide ? TURN_GAPS.wide : TURN_GAPS.narrow;
    const turnsPerS = (leftTurn.share * group.flowVph) / 3600;
    const turn = { green, arrivals, oncoming, turnsPerS, ...gaps };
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
  readonly criticalS: number;
  readonly followUpS: number;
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
  { turnsPerS, criticalS, followUpS, arrivals, green, oncoming }: Turn,
  fromS: number,
  untilS: number,
): number => {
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
