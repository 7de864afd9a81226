/** Collects the alarms that have ended from the nodes, each of which keeps its own. */

import { realClock } from '../../../actors/bus/clock.ts';
import { isVacant } from '../../../protocol/cluster/roster.ts';
import type { AlarmRecord } from '../../../protocol/district/alarms/alarm-history.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import {
  concernsIntersection,
  formatAlarm,
  isPeerAlarm,
} from '../../../protocol/district/status/alarm-rows.ts';
import { formatNames } from '../../../protocol/list-text.ts';
import type { DistrictSession } from '../operator/district-session.ts';

/** The wait for the nodes ends when none has responded for this long. */
const RESPONSE_GAP_MS = 2_500;

export interface EndedAlarmItem extends AlarmRecord {
  /** The nodes that raised it. */
  readonly nodes: readonly string[];
  readonly intersections: readonly string[];
  readonly text: string;
  /** Its reason, its repetitions and its acknowledgement, in words. */
  readonly details: readonly string[];
}

export interface EndedAlarms {
  /** Oldest first. */
  readonly alarms: readonly EndedAlarmItem[];
  /** The members that did not respond. */
  readonly silentNodes: readonly string[];
  /** The members that reported only their latest alarms, as one of 0.11.0 and a gateway do. */
  readonly partialNodes: readonly string[];
}

type Reported = AlarmRecord & { readonly nodes: readonly string[] };

/** Joins the reports of several nodes about one peer if their times overlap. */
const joinReports = (reports: readonly Reported[]): Reported[] => {
  const joined: Reported[] = [];
  const latest = new Map<string, number>();
  for (const next of reports.toSorted((a, b) => a.sinceMs - b.sinceMs)) {
    const key = JSON.stringify([next.alarm, next.about, isPeerAlarm(next.alarm) || next.nodes]);
    const position = latest.get(key) ?? joined.length;
    const last = joined[position];
    if (!last || next.sinceMs > last.untilMs) {
      latest.set(key, joined.push(next) - 1);
      continue;
    }
    // A node that was down at the end of an alarm does not know when that was.
    const rank = (one: Reported) => (one.endedByRestart ? -Infinity : one.untilMs);
    const by = last.by ?? next.by;
    joined[position] = {
      ...(rank(next) > rank(last) ? next : last),
      ...(by !== undefined && { by }),
      sinceMs: last.sinceMs,
      nodes: [...new Set([...last.nodes, ...next.nodes])].sort(),
    };
  }
  return joined;
};

const listDetails = ({ reason, count, by, endedByRestart, nodes }: Reported): string[] =>
  [
    reason,
    count && `raised ${count} times in this period`,
    by && `acknowledged by ${by}`,
    endedByRestart &&
      `still active when ${formatNames(nodes)} stopped; the end is the time of the restart`,
  ].flatMap((detail) => detail || []);

/** Returns one item for each alarm, from the records of each node. */
export const listEndedAlarms = (
  { members }: State,
  records: ReadonlyMap<string, readonly AlarmRecord[]>,
): EndedAlarmItem[] => {
  const siteOf = new Map(members.map(({ node, intersection }) => [node, intersection?.id ?? node]));
  const sites = [...Map.groupBy(siteOf.keys(), (node) => siteOf.get(node) ?? node)];
  const reports = [...records].flatMap(([node, own]) =>
    own.map((record) => ({ ...record, nodes: [node] })),
  );
  return joinReports(reports).map((alarm) => ({
    ...alarm,
    intersections: sites.flatMap(([id, nodes]) =>
      concernsIntersection(alarm, { id, nodes }) ? id : [],
    ),
    text: formatAlarm(alarm, (node) => siteOf.get(node)),
    details: listDetails(alarm),
  }));
};

export const collectEndedAlarms = async (session: DistrictSession): Promise<EndedAlarms> => {
  const { client, reports } = session;
  const state = session.state();
  const nodes = state.members.flatMap((member) => (isVacant(member) ? [] : member.node));
  const startMs = realClock.now();
  const findResponse = (node: string) =>
    [reports.alarmHistories.get(node), reports.byNode.get(node)].find(
      (report) => report && (client.isRelayed || report.at >= startMs),
    );
  const isComplete = (node: string) => findResponse(node)?.history !== undefined;
  const countAnswered = () => nodes.filter(client.isRelayed ? findResponse : isComplete).length;
  const wait = async () => {
    client.surveyAlarmHistory?.();
    for (let count = countAnswered(); count < nodes.length; count = countAnswered())
      if (!(await session.waitUntil(() => countAnswered() > count, RESPONSE_GAP_MS))) return;
  };
  await wait();
  // The request is a datagram, and may have been lost.
  if (!nodes.some(findResponse)) await wait();
  const records = nodes.map((node) => {
    const { history, ended = [] } = findResponse(node) ?? {};
    return [node, history ?? ended] as const;
  });
  return {
    alarms: listEndedAlarms(state, new Map(records)),
    silentNodes: nodes.filter((node) => !findResponse(node)),
    partialNodes: nodes.filter((node) => findResponse(node) && !isComplete(node)),
  };
};

/** Keeps the alarms of one intersection, and the most recent ones. */
export const selectEndedAlarms = (
  ended: EndedAlarms,
  { intersection, last = Infinity }: { intersection?: string | undefined; last?: number },
): EndedAlarms => ({
  ...ended,
  alarms: ended.alarms
    .filter((one) => intersection === undefined || one.intersections.includes(intersection))
    .slice(-last),
});

/** Says whose alarms a list may lack. */
export const describeMissingAlarms = ({ silentNodes, partialNodes }: EndedAlarms): string[] => [
  ...(silentNodes.length > 0
    ? [`${formatNames(silentNodes)} did not respond, so alarms may be missing.`]
    : []),
  ...(partialNodes.length > 0
    ? [`${formatNames(partialNodes)} reported no alarms from before the last restart.`]
    : []),
];
