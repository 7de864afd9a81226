/**
 * Reports what a NEMA controller would see of the loop detectors: the signal groups that each one
 * extends, and the time since it was last occupied. Nothing here is estimated. Pure helper functions
 * for `estimate-completion.ts`.
 *
 * A detector that seems stuck on counts as occupied, because a long zone under a saturated approach
 * looks the same. An advance loop before a turn bay extends only the through traffic, which would
 * otherwise hold the turn's arrow until its maximum.
 */
import type { LoopReading, SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { lanesByIdOf } from '../../intersection-model/lane-index.ts';
import { hasOnlyTurnLanes } from '../../intersection-model/turn-index.ts';
import type { TrafficEstimate } from '../lanes/traffic-estimate.ts';
import { crossingSensor, type Diagnosis } from '../readings/sensor-diagnostics.ts';

type Loop = Pick<LoopReading, 'place' | 'gapS'> & Record<'groups' | 'lanes', readonly string[]>;
type Actuation = NonNullable<TrafficEstimate['actuations']>[number];

/** `read` must not contain the readings of failed or overridden sensors. */
export const describeActuations = (
  intersection: Intersection,
  read: SensorFrame,
  { sensors, forced }: Pick<Diagnosis, 'sensors' | 'forced'>,
): Pick<TrafficEstimate, 'actuations' | 'assignedLanes'> => {
  const stuckOn = sensors
    .filter((one) => one.fault === 'maxPresence' && !forced.includes(one))
    .filter(({ sensor, groups }) => !groups.some((group) => sensor === crossingSensor(group)))
    .map(({ groups, lanes }): Loop => {
      return { groups, lanes, place: lanes.length === 0 ? 'advance' : 'stopLine', gapS: 0 };
    });
  const loops = [...read.readings.filter((reading) => reading.kind === 'loop'), ...stuckOn];
  const actuations = loops.map((loop) => describeLoop(intersection, loop));
  const assignedLanes = (intersection.lanes ?? []).flatMap((lane) => {
    if (!lane.stopLineDetector && !lane.advanceDetector) return [];
    const loop = loops.find(({ place, lanes }) => place === 'stopLine' && lanes.includes(lane.id));
    return loop ? { lane: lane.id, calls: [...(lane.stopLineDetector?.calls ?? loop.groups)] } : [];
  });
  return {
    ...(actuations.length > 0 && { actuations }),
    ...(assignedLanes.length > 0 && { assignedLanes }),
  };
};

/** A loop across several lanes does what any of them assigns to it. */
const describeLoop = (intersection: Intersection, loop: Loop): Actuation => {
  const { place, lanes, gapS } = loop;
  const isAdvance = place === 'advance';
  const through = isAdvance ? loop.groups.filter((id) => !hasOnlyTurnLanes(intersection, id)) : [];
  const groups = through.length > 0 ? through : [...loop.groups];
  const stated = lanes.map(
    (id) => lanesByIdOf(intersection).get(id)?.[isAdvance ? 'advanceDetector' : 'stopLineDetector'],
  );
  if (!stated.some(Boolean)) return { groups, gapS };
  const unite = (field: 'calls' | 'extends') => [
    ...new Set(stated.flatMap((one) => one?.[field] ?? groups)),
  ];
  return { groups, gapS, assignment: { calls: unite('calls'), extends: unite('extends') } };
};
