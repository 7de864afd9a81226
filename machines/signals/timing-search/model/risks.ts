/**
 * Predicts the two risks that a timing changes, from the arrivals in each second.
 *
 * A driver is in the dilemma zone if the amber begins a few seconds before the arrival. A permitted
 * left turn is caught if it has found no gap when its green ends. Its queue is stepped as that of a
 * turn on red is (`turns-on-red.ts`), against the oncoming platoons.
 */

import { DILEMMA_ZONE } from '../../../../protocol/district/signal-rules.ts';
import { computeGapFactor, LEFT_TURN_GAPS } from './capacity-profiles.ts';
import { type Approach, findLanes, type Lanes, phaseNumbersOf } from './network.ts';
import { changeOf, isContinued, selectPhases } from './phases.ts';
import { computeArrivals, type Traffic, timingOf } from './platoons.ts';
import type { LaneGroup, Risks, Timing } from './search-input.ts';

/** Returns the risks of the lane groups of some approaches. */
export const countRisks = (approaches: readonly Approach[], traffic: Traffic): Risks => {
  let [dilemmaDrivers, caughtTurns] = [0, 0];
  for (const approach of approaches) {
    for (const group of approach.groups) {
      if (group.fastVph > 0) dilemmaDrivers += countDilemmaDrivers({ approach, group }, traffic);
      if (group.leftTurn) caughtTurns += countCaughtTurns({ approach, group }, traffic);
    }
  }
  return { dilemmaDrivers, caughtTurns };
};

/** Returns the local times at which the ambers of a lane group begin in the average cycle. */
const listAmbersS = (
  numbers: readonly number[],
  group: LaneGroup,
  { phases, cycleS }: Timing,
): number[] => {
  const own = selectPhases(phases, phaseNumbersOf(group));
  return selectPhases(own, numbers)
    .filter((phase) => !isContinued(phase, own, cycleS))
    .map((phase) => phase.startS + phase.splitS - changeOf(phase));
};

const countDilemmaDrivers = ({ approach, group }: Lanes, traffic: Traffic): number => {
  const { running } = timingOf(approach.signal, traffic);
  const arrivals = computeArrivals(approach, traffic);
  const length = arrivals?.length ?? Math.round(running.cycleS);
  let caughtS = 0;
  for (const amberS of listAmbersS(phaseNumbersOf(group), group, running)) {
    for (let atS = amberS; atS < amberS + length - 1; atS += running.cycleS) {
      const [fromS, untilS] = [atS + DILEMMA_ZONE.fromS, atS + DILEMMA_ZONE.untilS];
      for (let k = Math.floor(fromS); k < untilS; k += 1)
        caughtS += (Math.min(untilS, k + 1) - Math.max(fromS, k)) * (arrivals?.[k % length] ?? 1);
    }
  }
  return (group.fastVph * caughtS) / length;
};

const countCaughtTurns = ({ approach, group }: Lanes, traffic: Traffic): number => {
  const { running, services } = timingOf(approach.signal, traffic);
  const [service, { leftTurn }] = [services.get(group), group];
  if (!service || !leftTurn) return 0;
  const oncoming = leftTurn.opposing.flatMap((id) => {
    const foe = findLanes(approach.signal, id);
    const discharge = foe && traffic.discharges.get(foe.approach)?.get(foe.group);
    return discharge ? { flowVph: foe.group.flowVph, departures: discharge.departures } : [];
  });
  const permitted = phaseNumbersOf(group).filter((one) => !leftTurn.protectedBy.includes(one));
  const { green } = service;
  const arrivals = computeArrivals(approach, traffic);
  const length = Math.max(
    arrivals?.length ?? green.length,
    ...oncoming.map((one) => one.departures.length),
  );
  const turnsPerS = (leftTurn.share * group.flowVph) / 3600;
  let caught = 0;
  for (const amberS of oncoming.length > 0 ? listAmbersS(permitted, group, running) : []) {
    for (let end = Math.round(amberS); end < Math.round(amberS) + length; end += green.length) {
      // The previous amber has cleared the junction.
      let queue = 0;
      for (let k = end + length - green.length; k < end + length; k += 1) {
        let oncomingVph = 0;
        for (const { flowVph, departures } of oncoming)
          oncomingVph += flowVph * (departures[k % departures.length] ?? 0);
        const open = k < end + length - green.length + 5 ? 0 : (green[k % green.length] ?? 0);
        const gapsPerS =
          (open * (oncomingVph > 0 ? computeGapFactor(oncomingVph, LEFT_TURN_GAPS) : 1)) /
          LEFT_TURN_GAPS.followUpS;
        queue +=
          turnsPerS * (arrivals?.[k % arrivals.length] ?? 1) - (gapsPerS * queue) / (1 + queue);
      }
      caught += queue / (1 + queue);
    }
  }
  return (3600 * caught) / length;
};
