/** Formats the summaries of `greenwave simulate`. */

import { styleText } from 'node:util';
import type { CityTotals } from '../../gateways/city/scenarios/simulate-city.ts';
import { formatTimeSpan } from '../../protocol/time-span.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import type { RunTotals } from '../../simulation/scenarios/run-totals.ts';

export const formatRunTotals = (total: RunTotals): string => {
  const { nodes, virtualSeconds, wallSeconds, speed, violations } = total;
  const statistics = [
    `${pluralise(total.runs, 'run')} of ${pluralise(nodes, 'node')}`,
    `${formatTimeSpan(virtualSeconds * 1000)} of virtual time in ${wallSeconds} s (${speed} × real time)`,
    `${pluralise(total.leaderChanges, 'leader change')}, ${pluralise(total.crashes, 'crash', 'crashes')}, ${pluralise(total.wipes, 'lost disk')}`,
    `${pluralise(total.partitions, 'partition')}, ${pluralise(total.cuts, 'link cut')}`,
    `${pluralise(total.stalls, 'stall')}, ${pluralise(total.suspensions, 'host suspension')}`,
    `${pluralise(total.commits, 'commit')}, ${pluralise(total.reads, 'lease read')}`,
    `${pluralise(total.yields, 'node')} merged into another cluster, ` +
      `${total.outbids} restarted with a higher incarnation`,
    ...(total.intersectionHours > 0
      ? [
          `${total.intersectionHours} intersection-hours of shared control: ${pluralise(total.grants, 'grant')}, ` +
            `${pluralise(total.releases, 'release')}, ${pluralise(total.greens, 'green')} shown`,
        ]
      : []),
  ].join('\n');
  const result =
    violations.length === 0
      ? styleText(
          'green',
          `no violations; converged within ${total.settledSecondsMax} s of the last fault`,
        )
      : styleText(
          'red',
          `${pluralise(violations.length, 'violation')}; failed seeds: ${total.failedSeeds.join(', ')}`,
        );
  return `${statistics}\n${result}`;
};

export const formatCityTotals = ({
  districts,
  virtualSeconds,
  events,
  gaps,
  outages,
  gatewayStarts,
  problems,
}: CityTotals): string =>
  [
    `${pluralise(districts, 'district')}, ${formatTimeSpan(virtualSeconds * 1000)} of virtual time`,
    `${pluralise(outages, 'server and link outage')}, ${pluralise(gatewayStarts, 'gateway start')}`,
    `${pluralise(events, 'event')} delivered to the control centre exactly once; ${pluralise(gaps, 'gap')} reported`,
    ...problems.map((problem) => styleText('red', problem)),
  ].join('\n');
