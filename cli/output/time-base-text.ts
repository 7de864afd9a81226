/** Formats the time base for `greenwave status`, and where each cabinet gets it from. */
import type { NodeStatus } from '../../runtime/district/operator/district-status.ts';
import { formatLogTime } from './journal-text.ts';

/** Nodes whose times differ by less are shown in one row. Their reports may have been delayed. */
const SAME_TIME_MS = 5_000;

const describeSource = ({ source, localMs, ownPlan }: NonNullable<NodeStatus['timeBase']>) => {
  const plan = ownPlan === undefined ? '' : `, with the plan ${ownPlan} of its own timetable`;
  if (source === undefined) return 'waiting for a leader';
  if (localMs === undefined)
    return source === 'leader' ? "no host's clock is set" : "the host's clock is not set";
  if (source === 'leader') return `the leader's time${plan}`;
  return `on its own clock, ${source === 'host' ? "which is the host's" : 'set by the last leader'}${plan}`;
};

const formatLocalTime = (localMs: number, zoneMs: number): string => {
  const time = formatLogTime(localMs - zoneMs, zoneMs / 60_000).replace(/\.\d+/, '');
  return `${new Date(localMs).toISOString().slice(0, 10)} ${time}`;
};

/** Formats one row for each time and source, with its nodes. Another implementation may report none. */
export const formatTimeBases = (nodes: readonly NodeStatus[]): string[] => {
  const byText = new Map<string, string[]>();
  const shownMs: number[] = [];
  for (const { node, timeBase } of nodes) {
    if (!timeBase) continue;
    const { localMs, zoneMs = 0 } = timeBase;
    const sameMs =
      localMs && (shownMs.find((ms) => Math.abs(ms - localMs) < SAME_TIME_MS) ?? localMs);
    if (sameMs !== undefined) shownMs.push(sameMs);
    const time = sameMs === undefined ? 'unknown' : formatLocalTime(sameMs, zoneMs);
    byText.getOrInsert(`${time} (${describeSource(timeBase)})`, []).push(node);
  }
  const rows = [...byText].map(([text, ids]) => `${text}: ${ids.join(', ')}`);
  return rows.length > 0 ? [`\nLocal time\n${rows.join('\n')}`] : [];
};
