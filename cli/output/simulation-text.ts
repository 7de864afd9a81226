/** Formats the summaries of `greenwave simulate`. */

import pc from 'picocolors';
import type { CityTotals } from '../../integrations/nats/scenarios/simulate-city.ts';
import type { RunTotals } from '../../simulation/scenarios/run-totals.ts';

export const formatHours = (ms: number) => `${(ms / 3_600_000).toFixed(2)} h`;

export const formatRunTotals = (total: RunTotals): string => {
  const { nodes, virtualSeconds, wallSeconds, speed, violations } = total;
  const statistics = [
    `${total.runs} ${total.runs === 1 ? 'run' : 'runs'} of ${nodes} nodes`,
    `${formatHours(virtualSeconds * 1000)} of virtual time in ${wallSeconds} s (${speed} × real time)`,
    `${total.leaderChanges} leader changes, ${total.crashes} crashes, ${total.wipes} lost disks`,
    `${total.partitions} partitions, ${total.cuts} link cuts`,
    `${total.stalls} stalls, ${total.suspensions} host suspensions`,
    `${total.commits} commits, ${total.reads} lease reads`,
    `${total.yields} nodes merged into another cluster, ` +
      `${total.outbids} restarted with a higher incarnation`,
    ...(total.intersectionHours > 0
      ? [
          `${total.intersectionHours} intersection-hours of shared control: ${total.grants} grants, ` +
            `${total.releases} releases, ${total.greens} greens shown`,
        ]
      : []),
  ].join('\n');
  const result =
    violations.length === 0
      ? pc.green(`no violations; converged within ${total.settledSecondsMax} s of the last fault`)
      : pc.red(`${violations.length} violations; failed seeds: ${total.failedSeeds.join(', ')}`);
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
    `${districts} districts, ${(virtualSeconds / 3600).toFixed(2)} h of virtual time`,
    `${outages} server and link outages, ${gatewayStarts} gateway starts`,
    `${events} events delivered to the control centre exactly once; ${gaps} gaps reported`,
    ...problems.map((problem) => pc.red(problem)),
  ].join('\n');
