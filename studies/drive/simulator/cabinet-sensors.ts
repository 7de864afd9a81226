/** Wires loops in SUMO to a simulated cabinet at each intersection. */
import {
  formatDetectorsFile,
  type LoopPart,
  type LoopSite,
  partsOf,
} from '../../../formats/sumo/detectors.ts';
import {
  type PlacedIntersection,
  renameLaneList,
} from '../../../formats/sumo/placed-intersection.ts';
import { createSubscription } from '../../../formats/sumo/traci/observations.ts';
import { inductionLoop } from '../../../formats/sumo/traci/variables.ts';
import {
  createSimulatedCabinet,
  type Presence,
} from '../../../gateways/inputs/simulated-cabinet.ts';
import { findUndetectedGroups } from '../../../gateways/inputs/wiring/resolve-sensor.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { ChannelEntry } from '../../../protocol/cabinet/wiring-table.ts';
import type { Sensors } from './sensors.ts';

/** Lanes that have one name in the district are wired in parallel. */
const wireCabinet = (
  intersection: PlacedIntersection,
  sites: readonly LoopSite[],
  startS: number,
) => {
  const lanesOf = (site: LoopSite) => renameLaneList(site.lanes, intersection.laneNames);
  const inputs = [...Map.groupBy(sites, (site) => `${site.place} ${lanesOf(site)}`).values()];
  const loops = inputs.map((wired): ChannelEntry => {
    // The longest zone of an input decides whether a platoon keeps it occupied.
    const lengthM = Math.max(...wired.map(({ statedLengthM = 0 }) => statedLengthM));
    return {
      kind: 'loop',
      lanes: wired.flatMap(lanesOf),
      groups: wired.flatMap(({ groups }) => groups),
      distanceM: wired[0]?.distanceM ?? 0,
      ...(lengthM > 0 && { lengthM }),
    };
  });
  // A signal group without a lane in the network has no traffic, and needs no recall.
  const groups = intersection.groups.filter(({ movements = [] }) => movements.length > 0);
  const undetected = findUndetectedGroups(
    { ...intersection, groups },
    sites.map((site) => ({ ...site, kind: 'loop', name: site.id })),
  );
  return {
    id: intersection.id,
    parts: inputs.map((wired) => wired.flatMap(partsOf)),
    buildFrame: createSimulatedCabinet({ intersection, loops, undetected, startMs: startS * 1000 }),
  };
};

export const createCabinetSensors = (
  intersections: readonly PlacedIntersection[],
  sites: readonly LoopSite[],
  startS: number,
): Sensors => {
  const loops = createSubscription(inductionLoop, ['vehicleData']);
  const cabinets = intersections.map((one) =>
    wireCabinet(
      one,
      sites.filter(({ intersection }) => intersection === one.id),
      startS,
    ),
  );
  const frames = new Map<string, SensorFrame>();
  return {
    file: formatDetectorsFile(sites, []),
    begin: () => sites.flatMap(partsOf).map(({ id }) => loops.on(id)),
    next: () => [],
    frameOf: (intersection) => frames.get(intersection),
    read: ({ observations, timeS }) => {
      const valuesById = loops.in(observations);
      const listPresences = (wired: readonly LoopPart[]) => {
        const presences: Presence[] = [];
        for (const { id } of wired) {
          for (const { enteredS, leftS = Infinity } of valuesById.get(id)?.vehicleData ?? [])
            presences.push({ fromMs: Math.round(enteredS * 1000), toMs: Math.round(leftS * 1000) });
        }
        return presences;
      };
      for (const { id, parts, buildFrame } of cabinets) {
        const presences = parts.map(listPresences);
        frames.set(id, buildFrame(presences, Math.round(timeS * 1000)));
      }
      return new Map([...frames].map(([id, { readings }]) => [id, readings]));
    },
  };
};
