/**
 * Lists the preemptions at the displayed time. The committed calls say what is due and what is still
 * to come, and each node's own report says whether its intersection obeys.
 */
import { computeCallPeriod, isSameTarget } from '../../machines/district/orders/active-calls.ts';
import { isGreen } from '../../protocol/cabinet/lamp.ts';
import type { DistrictView, NodeView } from './district-view.ts';

/** The calls of one route are committed within this time of each other. */
const ROUTE_MS = 2000;

export interface PreemptionView {
  readonly intersection: string;
  /** The signal group that gets the green. A node's report may lack it. */
  readonly group: string | undefined;
  /** A call is `waiting` if it is due, but its intersection does not serve it. */
  readonly status: 'active' | 'waiting' | 'upcoming';
  /** Set if only the node reports it, and the journal has no call for it. */
  readonly isReportedOnly?: true;
  /** The neighbouring intersections on the route. */
  readonly previous?: string | undefined;
  readonly next?: string | undefined;
}

interface Call {
  readonly id: string;
  readonly intersection: string;
  readonly group: string;
  readonly index: number;
  readonly calledMs: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Returns the latest call of each id, in the order of their starts. Some may have ended. */
export const listCalls = ({ log }: Pick<DistrictView, 'log'>): Call[] => {
  const calls = new Map<string, Call>();
  for (const { command, index, atMs, cluster } of log) {
    if (command.kind === 'preempt.call') {
      const { id, intersection, group } = command;
      const known = calls.get(`${cluster} ${id}`);
      const former = known && isSameTarget(known, command) ? known : undefined;
      const period = computeCallPeriod(command, { sinceMs: atMs }, former);
      // A call that keeps its start is being served since its first entry.
      const served = former?.fromMs === period.fromMs ? former.index : index;
      calls.set(`${cluster} ${id}`, {
        id,
        intersection,
        group,
        index: served,
        calledMs: atMs,
        ...period,
      });
    } else if (command.kind === 'preempt.clear') {
      const call = calls.get(`${cluster} ${command.id}`);
      if (call)
        calls.set(`${cluster} ${command.id}`, { ...call, untilMs: Math.min(call.untilMs, atMs) });
    }
  }
  return [...calls.values()].sort((a, b) => a.fromMs - b.fromMs);
};

/** A shared intersection has no mode for a preemption, and an old journal has no mode at all. */
const isServing = ({ control, commit }: NodeView, { index }: Call): boolean =>
  control?.mode === 'preempted' || ((control?.mode ?? 'shared') === 'shared' && commit >= index);

export const listPreemptions = (district: DistrictView, t: number): PreemptionView[] => {
  const calls = listCalls(district);
  const running = [...district.nodes.values()].filter(({ standing }) => standing === 'up');
  const due = calls.filter(({ fromMs, untilMs }) => fromMs <= t && t < untilMs);
  const hasGreen = ({ intersection, group }: Call) =>
    isGreen(district.intersections.get(intersection)?.lamps?.[group]);
  const statusOf = (call: Call): PreemptionView['status'] => {
    if (t < call.fromMs) return 'upcoming';
    const isHere = ({ intersection }: NodeView | Call) => intersection === call.intersection;
    const isOutranked = !hasGreen(call) && due.filter(isHere).some(hasGreen);
    const isServed = running.some((node) => isHere(node) && isServing(node, call));
    return isServed && !isOutranked ? 'active' : 'waiting';
  };
  const isLeg = (a: Call, b: Call) =>
    Math.abs(a.calledMs - b.calledMs) <= ROUTE_MS &&
    district.streets.links.some(({ from, to }) => from === a.intersection && to === b.intersection);
  const called = calls.flatMap((call, k): PreemptionView[] => {
    if (t >= call.untilMs) return [];
    const { intersection, group } = call;
    const previous = calls.slice(0, k).findLast((one) => isLeg(one, call))?.intersection;
    const next = calls.slice(k + 1).find((one) => isLeg(call, one))?.intersection;
    return [{ intersection, group, status: statusOf(call), previous, next }];
  });
  // A cabinet serves its own input without the log, and a journal may begin after the call.
  const reported = running.flatMap(({ intersection, control, activity }): PreemptionView[] => {
    const own = activity?.calls?.find(({ kind }) => kind === 'preemption');
    const isPreempted = control?.mode === 'preempted' || (control?.mode === 'monitoring' && own);
    const isKnown = called.some((one) => one.intersection === intersection);
    if (intersection === undefined || !isPreempted || isKnown) return [];
    return [{ intersection, group: own?.group, status: 'active', isReportedOnly: true }];
  });
  return [...reported, ...called];
};

const STATUS_TEXTS = {
  active: 'preempted',
  waiting: 'preemption waiting',
  upcoming: 'preemption next',
} as const;

/** Formats a preemption without its intersection, such as `preempted for EW`. */
export const formatPreemption = ({ status, group }: PreemptionView): string =>
  `${STATUS_TEXTS[status]}${group === undefined ? '' : ` for ${group}`}`;
