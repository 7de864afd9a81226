/**
 * Combines the alarms that have one cause into one row. A partition raises an alarm for each node
 * and intersection on the other side, and for each node without a leader. It becomes one row for
 * each side, such as `n2 and n3 cannot reach n1 and n4, and have no leader`.
 */

import {
  adviseFlash,
  describeLostSignals,
  FALLBACK_EXCEPTIONS,
} from '../../cabinet/fallback-notice.ts';
import { formatNames } from '../../list-text.ts';
import { completeCommands, type Invocation } from '../../suggested-command.ts';
import { formatAlarm, type MergedAlarm, type SiteLookup } from '../status/alarm-rows.ts';
import { createAcceptLossCommand, describeWait, isWaiting } from '../status/startup-status.ts';
import { explainAlarm } from './alarm-advice.ts';

/** Maximum number of different reasons that a row lists. */
const REASONS_MAX = 4;
/** If the alarms name no more nodes than this, a row has only nodes with the same reporters. */
const EXACT_NODES_MAX = 8;
/** The alarms that nodes raise about themselves when they are cut off from the majority. */
const MINORITY_ALARMS: readonly string[] = ['leaderless', 'commitsStalled', 'leaderStalled'];

export interface AlarmRow {
  /** The alarm that gives the row its time, severity and acknowledgement, with all reporters. */
  readonly first: MergedAlarm;
  /** All alarms of the row. */
  readonly alarms: readonly MergedAlarm[];
  readonly text: string;
  /** What follows `text` at first sight: what the signals do, and one remedy. */
  readonly brief: readonly string[];
  /** Replaces `brief` on request, with every cause and exception. */
  readonly reasons: readonly string[];
}

/** A node from which the view has current news. */
export interface RunningNode {
  readonly node: string;
  readonly intersection?: string | null | undefined;
  /** The start-up status, if the view knows it. */
  readonly startup?: string | undefined;
}

export const createSiteLookup =
  (nodes: readonly RunningNode[]): SiteLookup =>
  (id) =>
    nodes.find(({ node }) => node === id)?.intersection;

interface Reader {
  readonly running: readonly RunningNode[];
  readonly invocation: Invocation;
}

type Explanations = Pick<AlarmRow, 'brief' | 'reasons'>;

/** The nodes that the same reporters cannot reach, and the alarms that follow from that. */
interface Outage {
  readonly first: MergedAlarm;
  /** True if the lost nodes are known to run, so that the fault is in the network. */
  readonly isPartition: boolean;
  readonly lost: MergedAlarm[];
  readonly fallbacks: MergedAlarm[];
  /** True if no reporter has a leader. */
  readonly isLeaderless: boolean;
  readonly minorityAlarms: MergedAlarm[];
}

const subjectsOf = (alarms: readonly MergedAlarm[]): string[] =>
  alarms.flatMap(({ about }) => about ?? []);

const isSubjectRunning = ({ alarm, about }: MergedAlarm, running: readonly RunningNode[]) =>
  running.some(({ node, intersection }) => (alarm === 'nodeLost' ? node : intersection) === about);

const reportersOf = (alarms: readonly MergedAlarm[]): string[] =>
  [...new Set(alarms.flatMap(({ nodes }) => nodes))].sort();

/**
 * Groups the lost nodes by their reporters. In a large cluster, a node learns of the losses one by
 * one, so there the reporters need only overlap, as long as none of them is among the lost nodes.
 */
const groupLosses = (losses: readonly MergedAlarm[], running: readonly RunningNode[]) => {
  const groups: MergedAlarm[][] = [];
  const isExact = new Set([...reportersOf(losses), ...subjectsOf(losses)]).size <= EXACT_NODES_MAX;
  const belongs = (alarm: MergedAlarm, [first = alarm, ...rest]: readonly MergedAlarm[]) => {
    if (
      alarm.by !== first.by ||
      isSubjectRunning(alarm, running) !== isSubjectRunning(first, running)
    )
      return false;
    if (isExact) return `${alarm.nodes}` === `${first.nodes}`;
    const all = [alarm, first, ...rest];
    const reporters = reportersOf(all);
    return (
      reporters.length < alarm.nodes.length + reportersOf([first, ...rest]).length &&
      !subjectsOf(all).some((subject) => reporters.includes(subject))
    );
  };
  for (const alarm of losses.toSorted((a, b) => b.nodes.length - a.nodes.length)) {
    const group = groups.find((one) => belongs(alarm, one));
    if (group) group.push(alarm);
    else groups.push([alarm]);
  }
  return groups.map((group) => losses.filter((alarm) => group.includes(alarm)));
};

const findOutages = (alarms: readonly MergedAlarm[], running: readonly RunningNode[]): Outage[] => {
  const ofKind = (kind: string) => alarms.filter(({ alarm }) => alarm === kind);
  const leaderless = new Set(ofKind('leaderless').flatMap(({ nodes }) => nodes));
  const found = groupLosses(ofKind('nodeLost'), running).map((lost): Outage => {
    const first = { ...(lost[0] as MergedAlarm), nodes: reportersOf(lost) };
    return {
      first,
      isPartition: isSubjectRunning(first, running),
      lost,
      fallbacks: [],
      isLeaderless: first.nodes.every((node) => leaderless.has(node)),
      minorityAlarms: [],
    };
  });
  // A consequence belongs to the outage with the fewest reporters that explains it.
  const outages = found.sort((a, b) => a.first.nodes.length - b.first.nodes.length);
  const findCause = ({ nodes, by }: MergedAlarm, explains: (outage: Outage) => boolean) => {
    const causes = outages.filter(
      (outage) => explains(outage) && nodes.every((node) => outage.first.nodes.includes(node)),
    );
    return causes.find(({ first }) => first.by === by) ?? causes[0];
  };
  for (const alarm of ofKind('fallbackActive')) {
    const isRunning = isSubjectRunning(alarm, running);
    findCause(alarm, ({ isPartition }) => isPartition === isRunning)?.fallbacks.push(alarm);
  }
  for (const alarm of MINORITY_ALARMS.flatMap(ofKind))
    findCause(alarm, ({ isLeaderless }) => isLeaderless)?.minorityAlarms.push(alarm);
  return outages;
};

const explainPartition = (subjects: readonly string[]): string =>
  `${formatNames(subjects)} ${subjects.length === 1 ? 'is' : 'are'} running, so check the network`;

/** A node that waits at start-up may stay outside the cluster although the network works. */
const explainRunning = (subjects: readonly string[], { running, invocation }: Reader): string[] => {
  const waits = running.flatMap(({ node, intersection, startup: status = '' }) =>
    subjects.includes(node) && isWaiting(status)
      ? [{ node, text: describeWait({ node, status }, intersection ?? undefined), intersection }]
      : [],
  );
  const cutOff = subjects.filter((subject) => !waits.some(({ node }) => node === subject));
  return [
    ...(cutOff.length > 0 ? [explainPartition(cutOff)] : []),
    ...waits
      .slice(0, REASONS_MAX)
      .map(({ text, intersection }) =>
        completeCommands(
          text,
          intersection ? [createAcceptLossCommand(intersection)] : [],
          invocation,
        ),
      ),
  ];
};

const limitReasons = (reasons: readonly string[]): string[] => {
  const omitted = reasons.length - REASONS_MAX;
  return [...reasons.slice(0, REASONS_MAX), ...(omitted > 0 ? [`and ${omitted} more`] : [])];
};

/** Lists each reason once, with its nodes unless it applies to all of them or names them. */
const listLossReasons = (lost: readonly MergedAlarm[]): string[] =>
  limitReasons(
    [...new Set(lost.flatMap(({ reason }) => reason ?? []))].map((reason) => {
      const alarms = lost.filter((alarm) => alarm.reason === reason);
      const namesNode = alarms.every(({ cause }) => cause === 'absent' || cause === 'retired');
      return alarms.length === lost.length || namesNode
        ? reason
        : `${formatNames(subjectsOf(alarms))}: ${reason}`;
    }),
  );

const explainFallbacks = (fallbacks: readonly MergedAlarm[], reader: Reader): Explanations => {
  const brief = [...new Set(fallbacks.map(({ cause }) => cause))].map((cause) => {
    const ids = subjectsOf(fallbacks.filter((alarm) => alarm.cause === cause));
    return `Remote commands cannot reach ${formatNames(ids)}. ${describeLostSignals(cause, ids.length)}`;
  });
  const [id, ...others] = subjectsOf(fallbacks);
  if (id === undefined) return { brief, reasons: [] };
  const remedy = adviseFlash(others.length > 0 ? 'INTERSECTION' : id, reader.invocation);
  return { brief, reasons: [...brief, FALLBACK_EXCEPTIONS, remedy] };
};

const explainLosses = ({ lost, fallbacks }: Outage, reader: Reader): Explanations => {
  const signals = explainFallbacks(fallbacks, reader);
  const retired = lost.filter(({ cause }) => cause === 'retired');
  const silent = subjectsOf(lost.filter((alarm) => !retired.includes(alarm)));
  const hosts = `the ${silent.length === 1 ? 'host' : 'hosts'} of ${formatNames(silent)}`;
  return {
    brief: [
      ...signals.brief,
      ...(silent.length > 0 ? [`Check the network and ${hosts}`] : []),
      ...listLossReasons(retired),
    ],
    reasons: [...listLossReasons(lost), ...signals.reasons],
  };
};

/**
 * Lists the reasons of `leaderless` that the lost nodes do not explain, because a majority runs. The
 * reason of an alarm without a cause is kept.
 */
const listElectionFaults = ({ minorityAlarms }: Outage): string[] => {
  const explained = ['leaderLost', 'noMembers', 'majorityMissing'];
  const reasons = minorityAlarms.flatMap(({ alarm, cause = '', reason, nodes }) =>
    alarm === 'leaderless' && reason && !explained.includes(cause)
      ? `${formatNames(nodes)}: ${reason}`
      : [],
  );
  return limitReasons(reasons);
};

const toOutageRow = (outage: Outage, reader: Reader): AlarmRow => {
  const { first, lost, fallbacks, isPartition, isLeaderless, minorityAlarms } = outage;
  const verb = first.nodes.length === 1 ? 'has' : 'have';
  const isPartial = lost.some(({ nodes }) => nodes.length < first.nodes.length);
  const suffix = isLeaderless ? `, and ${verb} no leader` : '';
  const running = explainRunning(subjectsOf(lost), reader);
  const { brief, reasons } = isPartition
    ? { brief: running, reasons: running }
    : explainLosses(outage, reader);
  const electionFaults = listElectionFaults(outage);
  // The text has been true only since the last of its nodes was lost.
  const sinceMs = Math.max(...lost.map((alarm) => alarm.sinceMs));
  // An operator may name the lost nodes, or their intersections.
  const acknowledged = fallbacks.flatMap((alarm) => alarm.by ?? []);
  const by = first.by ?? (acknowledged.length >= lost.length ? acknowledged[0] : undefined);
  return {
    first: { ...first, sinceMs, ...(by !== undefined && { by }) },
    alarms: [...lost, ...fallbacks, ...minorityAlarms],
    text: `${formatAlarm({ ...first, about: formatNames(subjectsOf(lost)) })}${suffix}`,
    brief: [...brief, ...electionFaults.slice(0, 1)],
    reasons: [
      ...reasons,
      ...electionFaults,
      ...(isPartial ? ['not every node has reported each of these'] : []),
    ],
  };
};

/** Returns one row for each link that both of its ends report as broken, and no other node does. */
const listLinkRows = (alarms: readonly MergedAlarm[]): AlarmRow[] => {
  const ends = alarms.filter(
    ({ alarm, nodes }) => alarm === 'nodeUnreachable' && nodes.length === 1,
  );
  return ends.flatMap((first, k) => {
    const other = ends
      .slice(k + 1)
      .find(
        ({ about, nodes, by }) =>
          about === first.nodes[0] && nodes[0] === first.about && by === first.by,
      );
    if (!other) return [];
    const nodes = reportersOf([first, other]);
    const reasons = [...new Set([first, other].flatMap(({ reason }) => reason ?? []))];
    return {
      first: { ...first, nodes },
      alarms: [first, other],
      text: `${formatNames(nodes)} cannot fully reach each other`,
      brief: reasons.slice(0, 1),
      reasons,
    };
  });
};

const toSingleRow = (first: MergedAlarm, reader: Reader): AlarmRow => {
  const row = {
    first,
    alarms: [first],
    text: formatAlarm(first, createSiteLookup(reader.running)),
  };
  const isFallback = first.alarm === 'fallbackActive';
  if (isFallback && !isSubjectRunning(first, reader.running))
    return { ...row, ...explainFallbacks([first], reader) };
  const lines = isFallback
    ? [explainPartition(['its node'])]
    : explainAlarm(first, reader.invocation);
  return { ...row, brief: lines, reasons: lines };
};

/**
 * Returns the rows for the result of `mergeAlarms`, in the same order. No row suggests that one of
 * the `running` nodes is down.
 */
export const summariseAlarms = (
  alarms: readonly MergedAlarm[],
  running: readonly RunningNode[] = [],
  invocation: Invocation = {},
): AlarmRow[] => {
  const reader = { running, invocation };
  const outageRows = findOutages(alarms, running).map((outage) => toOutageRow(outage, reader));
  const combined = [...outageRows, ...listLinkRows(alarms)];
  const rowOf = new Map(combined.flatMap((row) => row.alarms.map((alarm) => [alarm, row])));
  return alarms.flatMap((alarm) => {
    const row = rowOf.get(alarm) ?? toSingleRow(alarm, reader);
    return row.alarms[0] === alarm ? row : [];
  });
};
