/**
 * SUMO's NEMA controller reads a lane's detector only for phases that show that lane a `G`
 * (`getLaneInfoFromNEMAState` in NEMAController.cpp). A real controller also detects permitted
 * turns. Each lane without a `G` therefore gets a detector link: a U-turn that is closed to all
 * vehicles, and so can have `G` without changing any right of way.
 */

import type { SumoConnection, SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import type { SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import type { Layout } from './layout.ts';
import type { EdgesOf } from './road-edges.ts';

export type DetectorLink = Pick<SumoConnection, 'from' | 'fromLane' | 'to' | 'toLane'>;

interface ProgrammedNetwork {
  readonly layout: Layout;
  readonly edgesOf: EdgesOf;
  readonly network: SumoNetwork;
  readonly programs: readonly SumoProgram[];
}

/** Omits a lane that has no room for another U-turn, as on a one-way street. */
export const listDetectorLinks = (corridor: ProgrammedNetwork): DetectorLink[] => {
  const { layout, edgesOf } = corridor;
  const exits = layout.roads.map((road) => ({ ...road.links[0], road }));
  return listUndetectedLanes(corridor).flatMap(({ road, from, fromLane, turns }) => {
    const entry = road.links.at(-1);
    const exit = exits.find((one) => one.from === entry?.to && one.to === entry.from);
    if (!exit) return [];
    const to = edgesOf(exit.road).first.id;
    const isTaken = turns.some(
      (one) => one.fromLane === fromLane && one.to === to && one.toLane === 0,
    );
    return isTaken ? [] : { from, fromLane, to, toLane: 0 };
  });
};

/** Returns a warning if a lane cannot extend its green. */
export const describeUndetectedLanes = (corridor: ProgrammedNetwork): string[] => {
  const lanes = listUndetectedLanes(corridor).map(({ from, fromLane }) => `${from}_${fromLane}`);
  return lanes.length > 0
    ? [
        `SUMO’s NEMA controller extends no green for the permitted turns on ${lanes.join(', ')}, which can overstate their delay`,
      ]
    : [];
};

const listUndetectedLanes = ({ layout, edgesOf, network, programs }: ProgrammedNetwork) => {
  const nema = new Map(programs.flatMap((one) => (one.type === 'NEMA' ? [[one.light, one]] : [])));
  const listStates = ({ signal }: SumoConnection) =>
    (signal && nema.get(signal.light)?.phases.map(({ state }) => state[signal.link])) ?? [];
  const leaving = Map.groupBy(network.connections, ({ from }) => from);
  return layout.roads.flatMap((road) => {
    const from = edgesOf(road).last.id;
    const turns = leaving.get(from) ?? [];
    return road.lanes.flatMap((_, fromLane) => {
      const states = turns.filter((one) => one.fromLane === fromLane).flatMap(listStates);
      return states.includes('g') && !states.includes('G') ? { road, from, fromLane, turns } : [];
    });
  });
};
