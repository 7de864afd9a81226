/**
 * The detail panel of one district: its leader, plan, problems, recent events and intersections.
 */

import { useEffect, useRef } from 'preact/hooks';
import type { DeliveryAlarm } from '../../gateways/city/centre/city-state.ts';
import { findAbnormalGroups } from '../../gateways/city/centre/condition.ts';
import type { TimelineEvent } from '../../gateways/city/centre/timeline.ts';
import type { DistrictMap, Summary } from '../../gateways/city/messages.ts';
import { summariseAlarms } from '../../protocol/district/alarms/alarm-summary.ts';
import { formatCycle } from '../../protocol/district/plan.ts';
import { isUrgent, mergeAlarms } from '../../protocol/district/status/alarm-rows.ts';
import { Icon } from '../elements/icon.tsx';
import { formatAlarmDetails } from '../model/alarm-rows.ts';
import { AlarmCauses } from '../views/cluster/alarm-causes.tsx';
import type { CityModel, ShownDistrict } from './city-model.ts';
import { formatAge, formatTimestamp } from './city-text.ts';
import { CONDITION_LABELS } from './district-list.tsx';

interface Props {
  readonly model: CityModel;
  readonly district: ShownDistrict;
}

export const DistrictPanel = ({ model, district }: Props) => {
  const { name, summary, map, happenings = [], deliveryAlarms = [] } = district;
  const heading = useRef<HTMLHeadingElement>(null);
  // Move the focus to the heading, so that keyboard and screen reader users continue in the panel.
  useEffect(() => {
    heading.current?.focus();
    // When the panel closes, the focus returns to the district's row in the list.
    return () =>
      void requestAnimationFrame(() =>
        document
          .querySelector<HTMLElement>(`[data-district="${CSS.escape(name)}"] button`)
          ?.focus(),
      );
  }, [name]);
  const nowMs = model.nowMs.value;
  return (
    <div class="scrolled district" data-shown={name}>
      <section aria-label={`District ${name}`}>
        <header>
          <h2 ref={heading} tabIndex={-1}>
            {name}
          </h2>
          <span class="room" />
          <button
            type="button"
            title="All districts (Escape)"
            aria-label="All districts (Escape)"
            onClick={() => (model.selected.value = undefined)}
          >
            <Icon name="close" />
          </button>
        </header>
        <Overview district={district} />
      </section>
      <DeliveryAlarms alarms={deliveryAlarms} nowMs={nowMs} />
      {summary && <AbnormalIntersections summary={summary} />}
      {summary && <Alarms summary={summary} nowMs={nowMs} />}
      <Timeline happenings={happenings} nowMs={nowMs} />
      {map && <Intersections map={map} summary={summary} />}
    </div>
  );
};

const Overview = ({ district: { condition, ageMs, seenMs, summary } }: Pick<Props, 'district'>) => {
  const [symbol, label] = CONDITION_LABELS[condition];
  const age = seenMs === undefined ? 'never' : `${formatAge(ageMs)} ago`;
  const rows: [string, string][] = [['Last update', age]];
  if (summary) {
    const { leader, term, nodes, present, intersections, plan, orders, commit } = summary;
    rows.push(
      ['Leader', leader === undefined ? 'none' : `${leader}, term ${term}`],
      ['Plan', plan ? `${plan.id}, ${formatCycle(plan)}` : 'none'],
      ['Nodes', `${present} of ${nodes}`],
      ['Intersections', `${intersections}`],
      ['Orders', `${orders}`],
      ['Log entries', `${commit}`],
    );
  }
  return (
    <dl class="facts">
      <div>
        <dt>Status</dt>
        <dd class={`condition ${condition}`}>
          <span aria-hidden="true">{symbol}</span> {label}
        </dd>
      </div>
      {rows.map(([name, text]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
};

const DeliveryAlarms = ({ alarms, nowMs }: { alarms: readonly DeliveryAlarm[]; nowMs: number }) => {
  if (alarms.length === 0) return null;
  return (
    <section aria-label="Delivery alarms">
      <h3>Delivery alarms</h3>
      <ul class="moments">
        {alarms.map(({ alarm, text, sinceMs }) => (
          <li key={alarm}>
            <time>{formatTimestamp(sinceMs, nowMs)}</time>
            <span class="bad">{text}</span>
          </li>
        ))}
      </ul>
    </section>
  );
};

const AbnormalIntersections = ({ summary }: { summary: Summary }) => {
  const exceptions = findAbnormalGroups(summary);
  if (exceptions.length === 0) return null;
  return (
    <section aria-label="Not in normal operation">
      <h3>Not in normal operation</h3>
      <dl>
        {exceptions.map(({ text, condition, intersections }) => (
          <div key={text}>
            <dt class={`condition ${condition}`}>{text}</dt>
            <dd>{intersections.join(', ')}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
};

const Alarms = ({ summary, nowMs }: { summary: Summary; nowMs: number }) => {
  const rows = summariseAlarms(mergeAlarms(summary.alarms));
  if (rows.length === 0) return null;
  const more = summary.alarmCount - summary.alarms.length;
  return (
    <section aria-label="Active alarms">
      <h3>Active alarms</h3>
      <ul class="moments">
        {rows.map((row) => (
          <li key={row.first.alarm + row.text}>
            <time>{formatTimestamp(row.first.sinceMs, nowMs)}</time>
            <span class={isUrgent(row.first.alarm) ? 'bad' : 'warn'}>{row.text}</span>{' '}
            <span class="faint">{formatAlarmDetails(row)}</span>
            <AlarmCauses row={row} />
          </li>
        ))}
      </ul>
      {more > 0 && <p class="faint">and {more} more</p>}
    </section>
  );
};

const EVENT_LABELS: Record<TimelineEvent['kind'], string> = {
  raised: 'Alarm',
  ended: 'Alarm cleared',
  led: 'New leader',
  agreed: 'Committed',
  unwatched: 'Monitoring gap',
  logMissing: 'Log gap',
};

const Timeline = ({
  happenings,
  nowMs,
}: {
  happenings: readonly TimelineEvent[];
  nowMs: number;
}) => (
  <section aria-label="Latest events">
    <h3>Latest events</h3>
    {happenings.length === 0 && (
      <p class="faint">Alarms, elections and committed commands appear here.</p>
    )}
    <ul class="moments">
      {happenings.map(({ id, kind, text, node, atMs, sinceMs, isEarlier, by }) => (
        <li key={id} data-kind={kind}>
          <time>
            {isEarlier && 'before '}
            {formatTimestamp(atMs, nowMs)}
          </time>
          <strong>{EVENT_LABELS[kind]}</strong>{' '}
          {node !== undefined && kind !== 'led' && `${node}: `}
          {text}
          {by !== undefined && <span class="faint"> by {by}</span>}
          {sinceMs !== undefined && (
            <span class="faint"> since {formatTimestamp(sinceMs, nowMs)}</span>
          )}
        </li>
      ))}
    </ul>
  </section>
);

const Intersections = ({ map, summary }: { map: DistrictMap; summary: Summary | undefined }) => {
  const exceptions = summary ? findAbnormalGroups(summary) : [];
  return (
    <section aria-label="Intersections">
      <details>
        <summary>{map.intersections.length} intersections</summary>
        <ul>
          {map.intersections.map(({ id }) => {
            const found = exceptions.find(({ intersections }) => intersections.includes(id));
            return (
              <li key={id} data-intersection={id}>
                {id}
                {found && <span class={`condition ${found.condition}`}> {found.text}</span>}
              </li>
            );
          })}
        </ul>
      </details>
    </section>
  );
};
