/** The current state of each signal group, like the status display of a controller. */
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { ListedDetector } from '../../../protocol/district/journal/activity-lines.ts';
import {
  formatExpectedChange,
  type GroupForecast,
} from '../../../protocol/district/status/signal-forecast.ts';
import { LampSymbol } from '../map/lamp-symbol.tsx';
import { formatGreen, formatLamp } from './labels.ts';
import type { SignalState } from './signal-state.ts';
import { findStartMs, type Timeline } from './timeline.ts';

interface Props {
  readonly intersection: Intersection;
  readonly timeline: Timeline;
  readonly forecasts: ReadonlyMap<string, GroupForecast>;
  readonly failedDetectors: ReadonlySet<string>;
  readonly nowMs: number;
  readonly highlight: string | undefined;
  readonly onSelectGroup: (group: string) => void;
}

export const GroupTable = (props: Props) => {
  const { intersection, timeline, forecasts, failedDetectors, nowMs, highlight } = props;
  const { groups, greens, state } = timeline;
  const { isInferred, calls, detectors = [] } = state;
  const isListed = (group: string | undefined) => groups.some(({ id }) => id === group);
  const unassigned = detectors.filter((detector) => !detector.groups.some(isListed));
  const otherCalls = calls?.filter(({ group }) => !isListed(group)) ?? [];
  const showDetectors = (list: readonly ListedDetector[]) => (
    <Detectors detectors={list} occupied={state.occupied} failed={failedDetectors} />
  );
  return (
    <>
      <div class="scrolled">
        <table class="group-table">
          <thead>
            <tr>
              <th>Group</th>
              <th>Signal</th>
              <th class="number">For</th>
              {forecasts.size > 0 && <th>Next change</th>}
              {calls && <th>Calls</th>}
              {detectors.length > unassigned.length && <th>Detectors</th>}
              <th>Last green</th>
            </tr>
          </thead>
          <tbody>
            {groups.map(({ id, lamps }, k) => {
              const lamp = lamps.at(-1)?.value;
              const sinceMs = lamp && findStartMs(lamps);
              const { kind } = intersection.groups[k] ?? {};
              const last = greens.findLast(({ group }) => group === id);
              const kinds = calls?.flatMap((call) => (call.group === id ? [call.kind] : []));
              return (
                <tr key={id} data-signal-group={id} class={id === highlight ? 'chosen' : ''}>
                  <th scope="row">
                    <button
                      type="button"
                      class="plain"
                      aria-pressed={id === highlight}
                      onClick={() => props.onSelectGroup(id)}
                    >
                      {id}
                    </button>
                  </th>
                  <td data-lamp={lamp} class={isGreen(lamp) ? 'signal is-green' : 'signal'}>
                    <LampSymbol lamp={lamp} isPedestrian={kind === 'pedestrian'} />
                    {formatLamp(lamp, { kind, isInferred })}
                  </td>
                  <td class="number">
                    {sinceMs !== undefined && `${Math.floor((nowMs - sinceMs) / 1000)} s`}
                  </td>
                  {forecasts.size > 0 && <td class="next">{formatNext(forecasts.get(id))}</td>}
                  {kinds && <td class="calls">{[...new Set(kinds)].join(', ')}</td>}
                  {detectors.length > unassigned.length && (
                    <td class="sensors">
                      {showDetectors(detectors.filter((one) => one.groups.includes(id)))}
                    </td>
                  )}
                  <td class="last">{last && formatGreen(last)}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
      {otherCalls.length > 0 && (
        <p class="warn">
          Other calls: {otherCalls.map(({ kind, group = '' }) => `${kind} ${group}`).join(', ')}
        </p>
      )}
      {unassigned.length > 0 && (
        <div>
          <p class="faint">Detectors that are not assigned to a signal group</p>
          {showDetectors(unassigned)}
        </div>
      )}
    </>
  );
};

/** Formats the next change, such as `green in about 9 s` or `ends after 3 s`. */
const formatNext = (forecast: GroupForecast | undefined): string => {
  const change = forecast?.isGreen ? forecast.greenEnd : forecast?.greenStart;
  if (!forecast || !change) return '';
  const time = formatExpectedChange(change);
  if (time === 'after 0 s') return forecast.isGreen ? 'may end now' : 'may start now';
  return `${forecast.isGreen ? 'ends' : 'green'} ${time.startsWith('after') ? '' : 'in '}${time}`;
};

const DETECTOR_KINDS: Readonly<Record<ListedDetector['kind'], string>> = {
  stopLine: 'Stop-line detector',
  advance: 'Advance detector',
  loop: 'Detector',
  zone: 'Detection zone',
  button: 'Push button',
};
const DETECTOR_SYMBOLS = { occupied: '■', free: '□', failed: '✕' } as const;

interface DetectorsProps {
  readonly detectors: readonly ListedDetector[];
  readonly occupied: SignalState['occupied'];
  readonly failed: ReadonlySet<string>;
}

const Detectors = ({ detectors, occupied, failed }: DetectorsProps) => (
  <ul class="detectors">
    {detectors.map(({ id, kind }) => {
      const status = failed.has(id) ? 'failed' : occupied.has(id) ? 'occupied' : 'free';
      return (
        <li key={id} data-status={status} title={`${DETECTOR_KINDS[kind]} ${id}: ${status}`}>
          <span aria-hidden="true">{DETECTOR_SYMBOLS[status]}</span> {id}
          <span class="unseen">, {status}</span>
        </li>
      );
    })}
  </ul>
);
