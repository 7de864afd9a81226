/** What happened on the street during an episode, from the lines of the lamp drivers and nodes. */
import { isGreen, isOutOfService, type Lamp, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { describeMode, type ModeReport } from '../../../protocol/district/status/control-mode.ts';
import { logOf } from '../clusters.ts';
import { type DistrictView, type Role, roleOf } from '../district-view.ts';
import { isOutage } from '../faults.ts';
import { listPreemptions } from '../preemptions.ts';
import { formatDelay, formatIds } from '../wording.ts';
import type { ReplayEvent } from './event.ts';

/** What the signals of an intersection did. Each completes the words "The signals at x1". */
const FINDINGS = {
  flashed: 'flashed',
  flashedByOrder: 'flashed because of an operator’s override',
  dark: 'were dark',
  darkByOrder: 'were dark because of an operator’s override',
  fallback: 'played their fallback cycle',
  orphaned: 'stayed in service while their node was down or not responding',
  starting: 'were starting up',
  inactive: 'were not controlled by their node for a while',
  unknown: 'are not known for all of that time',
  replanned: 'changed to a new plan',
  remoded: 'changed their control mode',
  remodedGreen: 'began a green in another control mode than the one before',
  preempted: 'were called to a preemption',
  served: 'served a preemption',
  kept: 'kept their plan',
  ran: 'kept running',
} as const;
export type Finding = keyof typeof FINDINGS;

export interface SignalRecord {
  readonly intersection: string;
  readonly nodes: readonly string[];
  /** The lamps at the start of the episode, and then each change. Empty lamps are unknown. */
  readonly changes: readonly { readonly atMs: number; readonly lamps: Lamps }[];
  readonly findings: readonly Finding[];
  /** Set if one of its nodes was not running at the end of the episode. */
  readonly lostRole: Role | undefined;
}

/** An episode's lines and events, between the district at its start and at its end. */
export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly opening: DistrictView;
  readonly closing: DistrictView;
  readonly lines: readonly JournalLine[];
  readonly events: readonly ReplayEvent[];
}

/** Lists the times for which the node has reported nothing, without a known reason. */
const listSilences = (id: string, { opening, events, fromMs, untilMs }: Span) => {
  const own = events.filter(({ node }) => node === id);
  const node = opening.nodes.get(id);
  const starts = own.flatMap(({ fault, line }) =>
    fault?.kind === 'silent' ? Math.max(fromMs, line.t) : [],
  );
  return [...(node && roleOf(node) === 'silent' ? [fromMs] : []), ...starts].map((startMs) => {
    const end = own.find(({ kind, line }) => kind === 'resumption' && line.t > startMs);
    return { startMs, endMs: end?.line.t ?? untilMs };
  });
};

/** True if a node is down, suspended or silent at some time of the episode. */
const isEverOut = (id: string, { opening, events }: Span): boolean => {
  const before = opening.nodes.get(id);
  return (
    (before !== undefined && before.standing !== 'up' && roleOf(before) !== 'unknown') ||
    events.some(({ fault, node }) => fault && isOutage(fault) && node === id)
  );
};

/** Lists a node's control mode at the start of the episode, and then each change. */
const listModes = (id: string, { opening, lines }: Span): ModeReport[] =>
  [
    opening.nodes.get(id)?.control ?? [],
    lines.flatMap((line) => (line.kind === 'mode' && line.node === id ? line : [])),
  ].flat();

const findInactivity = (reports: readonly ModeReport[]): Finding | undefined => {
  const inactive = reports.filter((report) => describeMode(report).mode === 'inactive');
  if (inactive.length === 0) return undefined;
  const isStart = inactive.every(
    ({ reason }) => reason === 'awaitingLamps' || reason === 'startUp',
  );
  return isStart ? 'starting' : 'inactive';
};

/** A preemption is a finding of its own. */
const hasChanged = (modes: readonly string[]): boolean =>
  new Set(modes.filter((mode) => mode !== 'preempted')).size > 1;

/** Lists the preemption calls that were committed during the episode. */
const listCalls = ({ opening, closing }: Span) =>
  closing.log.flatMap(({ index, cluster, command, atMs }) =>
    command.kind === 'preempt.call' && index > (logOf(opening, cluster).at(-1)?.index ?? 0)
      ? { ...command, atMs }
      : [],
  );

const isFlash = (lamps: readonly Lamp[]): boolean =>
  lamps.some((lamp) => isOutOfService(lamp) && lamp !== 'dark') && !lamps.some(isGreen);

const isDark = (lamps: readonly Lamp[]): boolean =>
  lamps.length > 0 && lamps.every((lamp) => lamp === 'dark');

export const listSignalRecords = (span: Span): SignalRecord[] => {
  const { opening, closing, fromMs, lines } = span;
  const lampLines = lines.filter((line) => line.kind === 'lamps');
  const greens = lines.flatMap((line) =>
    line.kind === 'fact' && line.event.type === 'phases.changed'
      ? { ...line.event, node: line.node }
      : [],
  );
  const served = listPreemptions(opening, fromMs).filter(({ status }) => status === 'active');
  return opening.streets.intersections.map((one) => {
    const nodes = nodesOf(one);
    const shown = lampLines.filter(({ intersection }) => intersection === one.id);
    const first = opening.intersections.get(one.id);
    // A node's feed may be the only source of its lamps. Its silence does not mean that they held.
    const gaps = nodes
      .flatMap((node) => listSilences(node, span))
      .filter(
        ({ startMs, endMs }) =>
          !shown.some(({ t, nowMs }) => t > startMs && t < endMs && nowMs !== undefined),
      );
    const changes: SignalRecord['changes'] = [
      { atMs: fromMs, lamps: first?.lamps ?? {} },
      ...shown.map(({ t, lamps }) => ({ atMs: t, lamps })),
      ...gaps.map(({ startMs }) => ({ atMs: startMs, lamps: {} })),
    ].sort((a, b) => a.atMs - b.atMs);
    const states = changes.map(({ lamps }) => Object.values(lamps));
    const shows = (test: (lamps: readonly Lamp[]) => boolean, { byOrder }: { byOrder: boolean }) =>
      [first ?? [], shown]
        .flat()
        .some(
          (state) => (state.byOrder === true) === byOrder && test(Object.values(state.lamps ?? {})),
        );
    const isOut = nodes.some((node) => isEverOut(node, span));
    const before = opening.nodes.get(nodes[0] ?? '');
    const own = greens.filter(({ node }) => nodes.includes(node));
    const reports = nodes.map((node) => listModes(node, span));
    const newPlan = closing.nodes.get(nodes[0] ?? '')?.plan;
    const isCalled = listCalls(span).some((call) => call.intersection === one.id);
    const tests: Partial<Record<Finding, boolean | undefined>> = {
      flashed: shows(isFlash, { byOrder: false }),
      flashedByOrder: shows(isFlash, { byOrder: true }),
      dark: shows(isDark, { byOrder: false }),
      darkByOrder: shows(isDark, { byOrder: true }),
      fallback: first?.byFallback || shown.some(({ byFallback }) => byFallback),
      unknown: states.some(({ length }) => length === 0),
      replanned: newPlan !== before?.plan && !isOut && own.some(({ plan }) => plan === newPlan),
      remoded: reports.some((modes) => hasChanged(modes.map(({ mode }) => mode))),
      // Journals of earlier releases show a mode only when a green begins.
      remodedGreen:
        reports.flat().length === 0 &&
        hasChanged([before?.mode ?? [], own.map(({ mode }) => mode)].flat()),
      preempted: isCalled,
    };
    const found = (Object.keys(tests) as Finding[]).filter((finding) => tests[finding]);
    const undisturbed = before?.plan === undefined ? 'ran' : 'kept';
    const usual: Finding = isOut ? 'orphaned' : (findInactivity(reports.flat()) ?? undisturbed);
    const isPreempted =
      served.some(({ intersection }) => intersection === one.id) ||
      [...reports.flat(), ...own].some(({ mode }) => mode === 'preempted');
    if (isPreempted && !isCalled)
      found.push(...(isOut && found.length === 0 ? [usual] : []), 'served');
    const lost = nodes.map((id) => closing.nodes.get(id)).find((one) => one?.standing === 'down');
    return {
      intersection: one.id,
      nodes,
      changes,
      findings: found.length > 0 ? found : [usual],
      lostRole: lost && roleOf(lost),
    };
  });
};

/** Says when the green came for each preemption that was committed. */
const describePreemptions = (records: readonly SignalRecord[], span: Span) =>
  listCalls(span).map(({ group, intersection, atMs }) => {
    const changes = records.find((one) => one.intersection === intersection)?.changes ?? [];
    const since = changes.slice(
      Math.max(
        0,
        changes.findLastIndex((one) => one.atMs <= atMs),
      ),
    );
    const end = since.find(({ lamps }) => lamps[group] === undefined || isGreen(lamps[group]));
    const subject = `The green for the preemption of ${group} at ${intersection}`;
    if (!end) return `${subject} had not come by the end.`;
    if (!end.lamps[group]) return `${subject} is not recorded.`;
    if (end.atMs <= atMs) return `${subject} was already showing at the commit.`;
    return `${subject} came at +${formatDelay(end.atMs - span.fromMs)}, ${formatDelay(end.atMs - atMs)} after the commit.`;
  });

export const describeSignals = (records: readonly SignalRecord[], span: Span): string[] => {
  const list = (finding: string) =>
    records.flatMap(({ findings, intersection }) =>
      findings.includes(finding as Finding) ? intersection : [],
    );
  const unknown = list('unknown');
  const isInService =
    ['flashed', 'flashedByOrder', 'dark', 'darkByOrder'].flatMap(list).length === 0 &&
    unknown.length < records.length;
  const known = unknown.length > 0 ? ' that this page can see' : '';
  return [
    ...(isInService
      ? [
          `In these ${formatDelay(span.untilMs - span.fromMs)}, no signal${known} flashed or went dark.`,
        ]
      : []),
    ...Object.entries(FINDINGS).flatMap(([finding, predicate]) =>
      list(finding).length > 0 ? `The signals at ${formatIds(list(finding))} ${predicate}.` : [],
    ),
    ...new Set(describePreemptions(records, span)),
  ];
};
