/**
 * Converts turning volumes into routes. The vehicles of one hour are sent through the network one by
 * one, and draw their turns from the counts without replacement, so the routes add up to the counts.
 * Neighbouring counts rarely balance. As in Synchro, the difference enters or leaves between the
 * signals.
 */

import type { Warn } from '../../formats/synchro/utdf/cells.ts';
import { SynchroError } from '../../formats/synchro/utdf/tables.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import { createRandom } from '../../simulation/district/random.ts';
import type { Layout, Road, RoadTurn } from './layout.ts';

export interface Route {
  readonly turns: readonly [RoadTurn, ...RoadTurn[]];
  readonly isHeavy: boolean;
  readonly volumeVph: number;
}

/** A difference between neighbouring counts is reported if it exceeds both limits. */
const IMBALANCE = { share: 0.3, vph: 200 };
/** No lane discharges more, even with a permanent green. */
const LANE_VPH_MAX = 2400;

/** Throws `SynchroError` if no signal has volumes. */
export const buildRoutes = (layout: Layout, warn: Warn): Route[] => {
  const entering = Map.groupBy(layout.turns, ({ to }) => to);
  const leaving = Map.groupBy(layout.turns, ({ from }) => from);
  const volumes = completeVolumes(layout, entering, warn);
  const random = createRandom(1, 'routes');
  const balances = layout.roads.map((road) => {
    const turns = leaving.get(road) ?? [];
    const draws: RoadTurn[] = [];
    for (const turn of turns) for (let k = volumes.get(turn) ?? 0; k > 0; k -= 1) draws.push(turn);
    const inVph = sumVolumes(volumes, entering.get(road));
    warnOfOddVolumes(turns, { inVph, outVph: draws.length }, warn);
    // A vehicle that draws no turn leaves the network.
    const exits = Array<undefined>(Math.max(0, inVph - draws.length)).fill(undefined);
    const urn = random.shuffle([...draws, ...exits]);
    return { road, starts: urn.splice(inVph), urn };
  });
  const urns = new Map(balances.map(({ road, urn }) => [road, urn]));
  const routes = new Map<string, Route>();
  for (const first of balances.flatMap(({ starts }) =>
    starts.filter((turn) => turn !== undefined),
  )) {
    const turns: [RoadTurn, ...RoadTurn[]] = [first];
    for (let next = urns.get(first.to)?.pop(); next; next = urns.get(next.to)?.pop()) {
      turns.push(next);
    }
    const isHeavy = random.chance(first.column.heavyShare);
    const key = `${isHeavy} ${turns.map(({ column }) => column.node + column.key)}`;
    routes.set(key, { turns, isHeavy, volumeVph: (routes.get(key)?.volumeVph ?? 0) + 1 });
  }
  return [...routes.values()];
};

const sumVolumes = (
  volumes: ReadonlyMap<RoadTurn, number>,
  turns: readonly RoadTurn[] = [],
): number => sumOf(turns.map((turn) => volumes.get(turn) ?? 0));

/** Returns whole volumes. Traffic passes straight through a signal that has no counts. */
const completeVolumes = (
  { turns, signals }: Layout,
  entering: ReadonlyMap<Road, readonly RoadTurn[]>,
  warn: Warn,
): Map<RoadTurn, number> => {
  const counted = new Set(turns.flatMap(({ column }) => (column.volumeVph ? column.node : [])));
  if (counted.size === 0) {
    throw new SynchroError('the signals have no volumes; add counts with --counts FILE');
  }
  const volumes = new Map(turns.map((turn) => [turn, Math.round(turn.column.volumeVph ?? 0)]));
  const open = new Set(
    turns.filter(({ column }) => !counted.has(column.node) && column.turn === 's'),
  );
  const estimate = (turn: RoadTurn): void => {
    if (!open.delete(turn)) return;
    const earlier = entering.get(turn.from) ?? [];
    earlier.forEach(estimate);
    volumes.set(turn, sumVolumes(volumes, earlier));
  };
  for (const turn of open) estimate(turn);
  for (const place of signals.keys()) {
    const message = 'has no volumes; it gets only the through traffic from neighbouring signals';
    if (!counted.has(place)) warn({ place, message });
  }
  return volumes;
};

const warnOfOddVolumes = (
  [turn]: readonly RoadTurn[],
  { inVph, outVph }: Readonly<Record<'inVph' | 'outVph', number>>,
  warn: Warn,
): void => {
  if (!turn) return;
  const { node: place, heading } = turn.column;
  const subject = `${heading.toUpperCase()} has ${outVph} veh/h`;
  if (outVph > LANE_VPH_MAX * turn.from.lanes.length) {
    warn({ place, message: `${subject}, more than its lanes can carry; check the volumes` });
  }
  const limitVph = Math.max(IMBALANCE.vph, IMBALANCE.share * Math.max(inVph, outVph));
  if (inVph === 0 || Math.abs(outVph - inVph) <= limitVph) return;
  const message =
    `${subject}, but node ${turn.from.links[0].from} sends ${inVph}; ` +
    `the difference ${outVph > inVph ? 'enters' : 'leaves'} between them`;
  warn({ place, message });
};
