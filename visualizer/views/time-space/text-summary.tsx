/**
 * The text parts of the time-space view: a summary of the green bands, a text alternative for
 * screen readers, and the legend.
 */
import type { Scene, WayScene } from './scene.ts';

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

const figure = (ms: number | undefined) => (ms === undefined ? undefined : (ms / 1000).toFixed(1));

export const BandSummary = ({ scene }: { scene: Scene }) => (
  <ul class="band-words" aria-label="Green bands">
    {scene.ways.map((one, place) => (
      <li
        key={one.way.name}
        class={place === 0 ? 'up' : 'down'}
        data-way={one.way.name}
        data-planned-s={figure(one.planned && fullMs(one))}
        data-shown-s={figure(one.shownMs)}
      >
        <svg width="16" height="11" aria-hidden="true">
          <path d={place === 0 ? 'M1 10L15 1' : 'M1 1L15 10'} />
        </svg>{' '}
        <b>{one.way.name}</b>{' '}
        <span class="faint">at {Math.round(one.way.speedMps * 3.6)} km/h</span>{' '}
        {plannedWords(one, scene)}
        {one.shownMs !== undefined && (
          <>
            , <b>{seconds(one.shownMs)}</b> last measured
          </>
        )}
      </li>
    ))}
  </ul>
);

/** Returns the planned bandwidth through all stop lines, or 0 if there is no such band. */
const fullMs = ({ planned, way }: WayScene): number =>
  planned?.stops === way.stops.length ? planned.widthMs : 0;

const plannedWords = (one: WayScene, { schedule }: Scene) => {
  const { planned, way } = one;
  if (!planned) return 'no plan available';
  const count = way.stops.length;
  if (planned.stops < count) {
    const last = way.stops[planned.stops - 1]?.intersection.id;
    const far = planned.stops > 1 ? `; ${seconds(planned.widthMs)} up to ${last}` : '';
    return `no planned band through all ${count} intersections${far}`;
  }
  const cycleMs = (schedule?.plan.cycleS ?? 0) * 1000;
  const part = cycleMs > 0 && (
    <span class="faint">
      {' '}
      of {cycleMs / 1000} s ({Math.round((100 * planned.widthMs) / cycleMs)} %)
    </span>
  );
  return (
    <>
      band <b>{seconds(planned.widthMs)}</b>
      {part} planned
    </>
  );
};

/** Lists each intersection and its current signal in each direction, for screen readers. */
export const StopText = ({ scene }: { scene: Scene }) => (
  <ul class="unseen" aria-label="Intersections of the corridor">
    {scene.ways.flatMap(({ way, stops }) =>
      stops.map(({ stop, shown }) => (
        <li key={`${way.name} ${stop.intersection.id}`}>
          {stop.intersection.id} at {Math.round(stop.distanceM)} m, {way.name}{' '}
          {stop.groups.join(' ')}: {shown.at(-1)?.lamp ?? 'unknown'}
        </li>
      )),
    )}
  </ul>
);

export const StripLegend = () => (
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
      <i class="key way" /> vehicle trajectory
    </li>
    <li>▾ cycle start</li>
  </ul>
);
