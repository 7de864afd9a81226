/** Formats the summaries of `greenwave simulate`. */

import pc from 'picocolors';
import type { CityTotals } from '../../integrations/nats/scenarios/simulate-city.ts';
import type { RunTotals } from '../../simulation/scenarios/run-totals.ts';

export const hoursText = (ms: number) => `${(ms / 3_600_000).toFixed(2)} h`;

export const totalsText = (total: RunTotals): string => {
  const { nodes, virtualSeconds, wallSeconds, speed, violations } = total;
  const what = [
    `${total.runs} ${total.runs === 1 ? 'run' : 'runs'} of ${nodes} nodes`,
    `${hoursText(virtualSeconds * 1000)} of virtual time in ${wallSeconds} s (${speed} × real time)`,
    `${total.leaderChanges} leader changes, ${total.crashes} crashes, ${total.wipes} lost disks`,
    `${total.partitions} partitions, ${total.cuts} cuts`,
    `${total.stalls} stalls, ${total.suspensions} hosts asleep`,
    `${total.commits} commits, ${total.reads} leased reads`,
    `${total.yields} nodes left their group for another, ${total.outbids} began a later life`,
    ...(total.intersectionHours > 0
      ? [
          `${total.intersectionHours} hours of shared intersections: ${total.grants} grants, ` +
            `${total.releases} releases, ${total.greens} greens lit`,
        ]
      : []),
  ].join('\n');
  const verdict =
    violations.length === 0
      ? pc.green(
          `no violation; settled ${total.settledSecondsMax} s after the last fault or sooner`,
        )
      : pc.red(`${violations.length} violations, of seeds ${total.failedSeeds.join(', ')}`);
  return `${what}\n${verdict}`;
};

export const cityTotalsText = ({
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
    `${outages} outages of servers and links, ${gatewayStarts} starts of gateways`,
    `${events} events at the centre, each once; ${gaps} gaps are named`,
    ...problems.map((problem) => pc.red(problem)),
  ].join('\n');
