/**
 * The text parts of the time-space view: a summary of the green bands, a text alternative for
 * screen readers, and the legend.
 */

import { formatDistance, formatSpeed, type LengthUnit } from '../../../protocol/district/length.ts';
import { hasCycle } from '../../../protocol/district/plan.ts';
import { findLampAt } from '../../../simulation/traffic/lamp-strip.ts';
import type { TimeSpaceScene, WayScene } from './scene.ts';

interface Props {
  readonly scene: TimeSpaceScene;
  readonly unit: LengthUnit | undefined;
}

const formatBandMs = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

const toDataAttribute = (ms: number | undefined) =>
  ms === undefined ? undefined : (ms / 1000).toFixed(1);

export const BandSummary = ({ scene, unit }: Props) => (
  <ul class="band-words" aria-label="Green bands">
    {scene.ways.map((wayScene, wayIndex) => (
      <li
        key={wayScene.way.name}
        class={wayIndex === 0 ? 'up' : 'down'}
        data-way={wayScene.way.name}
        data-planned-s={toDataAttribute(wayScene.planned && fullBandwidthMs(wayScene))}
        data-shown-s={toDataAttribute(wayScene.measuredMs)}
      >
        <svg width="16" height="11" aria-hidden="true">
          <path d={wayIndex === 0 ? 'M1 10L15 1' : 'M1 1L15 10'} />
        </svg>{' '}
        <b>{wayScene.way.name}</b>{' '}
        <span class="faint">at {formatSpeed(wayScene.way.speedMps, unit)}</span>{' '}
        {describePlannedBand(wayScene, scene)}
        {wayScene.measuredMs !== undefined && (
          <>
            , <b>{formatBandMs(wayScene.measuredMs)}</b> last measured
          </>
        )}
      </li>
    ))}
  </ul>
);

/**
 * Returns the width of the planned green band through all stop lines, or 0 if the plan has no such
 * band.
 */
const fullBandwidthMs = ({ planned, way }: WayScene): number =>
  planned?.stops === way.stops.length ? planned.widthMs : 0;

const describePlannedBand = (wayScene: WayScene, { schedule }: TimeSpaceScene) => {
  const { planned, way } = wayScene;
  if (!planned) return 'no plan available';
  if (schedule && !hasCycle(schedule.plan)) return 'no planned band: the signals run free';
  const unknown = way.stops.find(({ groups }) => groups.length === 0)?.intersection.id;
  if (unknown !== undefined) return `band unknown: no through group is known at ${unknown}`;
  const count = way.stops.length;
  if (planned.stops < count) {
    const partialBand =
      planned.stops > 1
        ? `; ${formatBandMs(planned.widthMs)} through the first ${planned.stops}`
        : '';
    return `no planned band through all ${count} intersections${partialBand}`;
  }
  const cycleMs = (schedule?.plan.cycleS ?? 0) * 1000;
  const cycleShare = cycleMs > 0 && (
    <span class="faint">
      of {cycleMs / 1000} s ({Math.round((100 * planned.widthMs) / cycleMs)} %)
    </span>
  );
  return (
    <>
      band <b>{formatBandMs(planned.widthMs)}</b> {cycleShare} planned
    </>
  );
};

/** Lists each intersection and its current signal in each direction, for screen readers. */
export const StopText = ({ scene, unit }: Props) => (
  <ul class="unseen" aria-label="Intersections of the corridor">
    {scene.ways.flatMap(({ way, stops }) =>
      stops.map(({ stop, shown }) => (
        <li key={`${way.name} ${stop.intersection.id}`}>
          {stop.intersection.id} at {formatDistance(stop.distanceM, unit)}, {way.name}{' '}
          {stop.groups.join(' ')}: {findLampAt(shown, scene.observedUntilMs) ?? 'unknown'}
        </li>
      )),
    )}
  </ul>
);

export const StripLegend = ({ hasCycleStarts }: { hasCycleStarts: boolean }) => (
  <ul class="strip-legend" aria-label="Legend">
    <li>
      <i class="key full" /> green
    </li>
    <li>
      <i class="key hollow" /> permissive green (must yield)
    </li>
    <li>
      <i class="key hatched" /> amber
    </li>
    <li>
      <i class="key line" /> red
    </li>
    <li>
      <i class="key broken" /> flashing or dark
    </li>
    <li>
      <i class="key planned" /> planned green
    </li>
    <li>
      <i class="key band" /> green band
    </li>
    <li>
      <i class="key band partial" /> band through part of the street
    </li>
    <li>
      <i class="key way" /> vehicle trajectory
    </li>
    {hasCycleStarts && <li>▾ cycle start</li>}
  </ul>
);
