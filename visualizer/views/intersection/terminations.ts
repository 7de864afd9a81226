/**
 * Determines why each green ended. Nodes and controllers report the reason with the end of the green,
 * but journals of earlier releases have it with the start of the next stage. A green for which the
 * journal has no reason gets none.
 */

import { isOutOfService } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { isShared, nodesOf } from '../../../protocol/district/queries.ts';
import type { Termination as Report } from '../../../protocol/district/status/green-reasons.ts';
import { type DistrictView, listActiveOrders } from '../../model/district-view.ts';
import { OWN_REPORT_MS_MAX } from '../../model/measures/green-ends.ts';
import type { SignalState } from './signal-state.ts';

/** Each reason with its letter in the timing diagram, its name and its meaning. */
export const TERMINATIONS = {
  gapOut: ['G', 'gap-out', 'No more vehicles arrived'],
  maxOut: ['M', 'max-out', 'The maximum green was reached'],
  forceOff: ['F', 'force-off', 'Ended by the plan, or in favour of other traffic'],
  fixedTime: ['T', 'fixed time', 'The green had a fixed duration'],
  preemption: ['P', 'preemption', 'A preemption began or ended'],
  override: ['O', 'override', 'An operator override began or ended'],
  fault: [
    'X',
    'fault',
    'The lamp driver ended it without the node, or the signals went into flash',
  ],
} as const;
export type Termination = keyof typeof TERMINATIONS;

export interface Green {
  readonly group: string;
  /** Undefined if the green began before the first known lamp state. */
  readonly fromMs: number | undefined;
  readonly toMs: number;
  reason: Termination | undefined;
  /** The rules that ended and began the green, if a node has reported them. */
  rule?: string | undefined;
  startRule?: string | undefined;
}

/** The force-offs that have a letter of their own, by rule. */
const FORCE_OFFS = new Map<string | undefined, Termination>([
  ['fixedTime', 'fixedTime'],
  ['preemption', 'preemption'],
  ['preemptionHold', 'preemption'],
  ['manualStage', 'override'],
  ['manualHold', 'override'],
  ['flash', 'override'],
]);

const applyReport = (green: Green, { reason, rule, startRule, isWalk }: Report): void => {
  const special = reason === 'forceOff' ? FORCE_OFFS.get(rule) : undefined;
  Object.assign(green, { reason: isWalk ? undefined : (special ?? reason), rule, startRule });
};

export class TerminationTracker {
  readonly greens: Green[] = [];
  readonly #intersection: Intersection;
  /** The greens whose reason the node reports with its next stage. */
  #pending: Green[] = [];
  /** The reasons that a controller reported before the end of the green, by signal group. */
  readonly #announced = new Map<string, Report>();

  /** True once a node has named a rule. It then does so for every green that it ends itself. */
  #namesRules = false;

  constructor(intersection: Intersection) {
    this.#intersection = intersection;
  }

  /** Records a green that has just ended. `district` and `state` are those after its end. */
  onGreenEnd(ended: Omit<Green, 'reason'>, district: DistrictView, state: SignalState): void {
    const { group } = ended;
    const green: Green = { ...ended, reason: undefined };
    this.greens.push(green);
    const report = this.#announced.get(group);
    this.#announced.delete(group);
    if (report) applyReport(green, report);
    // A walk neither gaps out nor maxes out, so it has only a rule.
    if (this.#intersection.groups.find(({ id }) => id === group)?.kind === 'pedestrian') return;
    green.reason ??= this.#findCause(group, district, state);
    if (green.reason === undefined) this.#pending.push(green);
  }

  /** Reads the reasons in a line. `district` is the state before the line. */
  onLine(line: JournalLine, atMs: number, district: DistrictView): void {
    if (line.kind === 'activity') {
      for (const report of line.terminations ?? []) {
        this.#namesRules ||= report.rule !== undefined;
        const last = this.greens.findLast(({ group }) => group === report.group);
        if (last && atMs - last.toMs <= OWN_REPORT_MS_MAX) applyReport(last, report);
        else this.#announced.set(report.group, report);
      }
      // A preemption that arrives during a stage change did not cause it.
      if (line.calls?.some(({ kind }) => kind === 'preemption')) {
        const reason = classifyModes([district.nodes.get(line.node)?.mode]);
        for (const green of this.#pending) green.reason ??= reason;
      }
    }
    if (line.kind !== 'fact') return;
    const { event } = line;
    if (event.type === 'lamps.lost' || event.type === 'lamps.refused') this.#pending = [];
    if (event.type !== 'phases.changed') return;
    const formerMode = district.nodes.get(line.node)?.mode;
    // `greenwave ntcip` reports stages without a duration, because it does not time them. A node's
    // first stage after a restart does not follow the greens of its previous run.

    if (event.greenS > 0 && formerMode !== undefined) {
      const reason = event.endedBy ?? classifyModes([formerMode, event.mode]);
      for (const green of this.#pending) green.reason ??= this.#namesRules ? 'fault' : reason;
    }
    this.#pending = [];
  }

  #findCause(group: string, district: DistrictView, state: SignalState): Termination | undefined {
    const intersection = this.#intersection;
    const orders = listActiveOrders(district).filter((one) => one.intersection === intersection.id);
    if (orderedLamps(orders)) return 'override';
    const node = intersection.nodes?.[group] ?? nodesOf(intersection)[0] ?? '';
    const { standing } = district.nodes.get(node) ?? {};
    if (standing === 'down' || standing === 'stalled') return 'fault';
    if (isOutOfService(state.lamps[group])) return 'fault';
    if (state.calls?.some((call) => call.kind === 'preemption' && call.group !== group)) {
      return 'preemption';
    }
    // At a shared intersection, the end of each green is fixed in advance.
    return isShared(intersection) ? 'forceOff' : undefined;
  }
}

/** Classifies a stage change by the control modes before and after it. */
const classifyModes = (modes: readonly (string | undefined)[]): Termination => {
  if (modes.includes('preempted')) return 'preemption';
  if (modes.includes('manual')) return 'override';
  return modes.every((mode) => mode === 'fixed' || mode === 'free') ? 'fixedTime' : 'forceOff';
};
