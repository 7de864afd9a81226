/**
 * Matches the lanes of the traffic journal with the arms and lanes of the map. The journal numbers
 * its lanes as the queue model does, so the model's road network tells which signal group controls
 * each one. If a recording has other roads, its lanes are matched by direction.
 */
import type { RoadRecord } from '../../../protocol/district/journal/traffic-lines.ts';
import { memoiseLatest } from '../../../protocol/memoise.ts';
import { dot } from '../../../simulation/traffic/approaches.ts';
import type { Lane } from '../../../simulation/traffic/road-network.ts';
import { buildRoadNetwork } from '../../../simulation/traffic/roads.ts';
import { type Arm, listSignals } from './arm.ts';
import { findBest, toScreen } from './curve.ts';
import type { MapScene, Site } from './scene.ts';

export interface SiteArm {
  readonly site: Site;
  readonly arm: Arm;
}

export interface TrafficLane {
  readonly lengthM: number;
  readonly from: SiteArm | undefined;
  readonly to: SiteArm | undefined;
  /** Position across its half of the street, from 0 at the centre line to 1 at the kerb. */
  readonly across: number;
}

/** Returns the lanes, indexed by their numbers in the journal. */
export const trafficLanesOf = memoiseLatest(
  (scene: MapScene, roads: readonly RoadRecord[]): TrafficLane[] => {
    const network = buildRoadNetwork(scene.source);
    const lanes: TrafficLane[] = [];
    for (const road of roads) {
      road.lanes.forEach((index, position) => {
        const lane = network.lanes[index];
        const isSameRoad = lane?.road.from === road.from && lane?.road.to === road.to;
        lanes[index] = matchLane(scene, road, { position, lane: isSameRoad ? lane : undefined });
      });
    }
    return lanes;
  },
);

const matchLane = (
  scene: MapScene,
  road: RoadRecord,
  { position, lane }: { position: number; lane: Lane | undefined },
): TrafficLane => {
  const [x = 0, y = 0] = road.towards ?? [];
  const findLinkedArm = ({ armByLink }: Site) =>
    [...armByLink].find(([{ from, to }]) => from === road.from && to === road.to)?.[1];
  const findArm = (id: string | undefined, group?: string): SiteArm | undefined => {
    const site = id === undefined ? undefined : scene.byId.get(id);
    if (!site) return undefined;
    const linked = findLinkedArm(site);
    const score = (arm: Arm) =>
      8 * Number(listSignals(arm).some((signal) => signal.group === group)) +
      4 * Number(arm === linked) -
      Number(arm.isInner) +
      dot(arm.out, toScreen({ x, y }));
    const arm = findBest(site.arms, score);
    return arm && { site, arm };
  };
  const group = lane?.turns[0]?.group;
  const to = findArm(road.to, group);
  const drawn = to?.arm.lanes ?? [];
  const hasGroup = (index: number) => drawn[index]?.signals.some((one) => one.group === group);
  const match = findBest(
    [...drawn.entries()],
    ([k, { name }]) =>
      100 * Number(name === lane?.name) + 20 * Number(hasGroup(k)) - Math.abs(k - position),
  );
  const across =
    to && match ? match[1].lateral / to.arm.entryWidth : (position + 0.5) / road.lanes.length;
  // The queue model merges an approach into a link from a similar direction. On the map, the
  // approach has an arm of its own, which that link does not reach.
  const isDetached = to !== undefined && to.arm !== findLinkedArm(to.site);
  return { lengthM: road.lengthM, from: isDetached ? undefined : findArm(road.from), to, across };
};
