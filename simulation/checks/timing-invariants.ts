/**
 * Checks that a district which has loaded its plans runs the timing in its log, whichever node leads
 * and whatever its files say.
 */

import { runningPlanOf } from '../../machines/district/commands/adjustments.ts';
import { runsNamedPlan } from '../../machines/district/commands/plan-ids.ts';
import { findTimingProblem } from '../../machines/signals/coordination/configured-plans.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { agreedPlansOf, toSignalTiming } from '../../protocol/district/log/agreed-plans.ts';
import { planOf } from '../../protocol/district/log/free-plans.ts';
import type { Command, State } from '../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../protocol/district/log/roster.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import type { ObservedNode } from './cluster-record.ts';

export const timingInvariants = {
  'the committed timing runs':
    'a node with a leader runs its part of the committed plan, and a leader selects a named plan as the log has it',
  'timing changes by an entry':
    'the named plans and the schedule change only by an edit, a merge, or a load that all running nodes have reported',
} as const;

type Violate = (invariant: keyof typeof timingInvariants, node: string, message: string) => void;

const describeTiming = (plan: Plan | null | undefined, id: string): string | undefined => {
  const timing = plan?.intersections.find((one) => one.id === id);
  return plan && timing ? canonicalJson(toSignalTiming(timing, plan.cycleS)) : undefined;
};

/** Returns an intersection whose timing in `selected` is not the usable one of the named plan. */
const findDeviation = (selected: Plan, state: State): string | undefined => {
  const named = agreedPlansOf(state).plans.find(({ id }) => runsNamedPlan(selected, id));
  if (!named) return undefined;
  return intersectionsOf(state).find(
    (one) =>
      !findTimingProblem(named, one) &&
      describeTiming(named, one.id) !== describeTiming(selected, one.id),
  )?.id;
};

const mayChangePlans = ({ planSet }: State, command: Command): boolean =>
  command.kind === 'plans.load'
    ? planSet?.due === command.digest
    : command.kind === 'plans.edit' || command.kind === 'merge.record';

export class TimingChecker {
  readonly #violate: Violate;
  /** The states of each node since its bus was last idle. A proposal may derive from any of them. */
  readonly #states = new Map<string, State[]>();

  constructor(violate: Violate) {
    this.#violate = violate;
  }

  onStart(node: string): void {
    this.#states.delete(node);
  }

  onEvent(node: ObservedNode, event: Emitted): void {
    const states = this.#states.get(node.id) ?? [];
    const last = states.at(-1);
    if (event.type === 'replica.committed' || event.type === 'replica.restored') {
      if (!event.state?.planSet?.digest) return;
      this.#states.set(node.id, [...states.slice(-1000), event.state]);
      if (event.type !== 'replica.committed' || !last) return;
      const hasChanged = event.state.planSet.settings !== last.planSet?.settings;
      if (!hasChanged || mayChangePlans(last, event.command)) return;
      const message = `${event.command.kind} at index ${event.index} has changed the plans`;
      this.#violate('timing changes by an entry', node.id, message);
    } else if (last && event.type === 'replica.request' && event.owner === 'coordination') {
      this.#checkSelection(node.id, event.command, states);
    } else if (last && 'from' in event && 'counter' in event) {
      // A message arrives only while the bus is idle.
      if (states.length > 1) this.#states.set(node.id, [last]);
      this.#checkRunning(node, last);
    }
  }

  #checkSelection(node: string, command: Command, states: readonly State[]): void {
    if (command.kind !== 'plan.adopt' || command.basedOn !== undefined) return;
    const deviations = states.map((state) => findDeviation(planOf(command), state));
    if (deviations.includes(undefined)) return;
    const message = `selects ${command.plan.id} with a timing at ${deviations.at(-1)} that the log lacks`;
    this.#violate('the committed timing runs', node, message);
  }

  #checkRunning(node: ObservedNode, state: State): void {
    const running = node.leader() === null ? undefined : node.followedPlan?.();
    const committed = runningPlanOf(state);
    if (!running || running.plan === committed) return;
    const expected = describeTiming(committed, running.intersection);
    if (expected === undefined || expected === describeTiming(running.plan, running.intersection))
      return;
    const message = `${running.intersection} runs ${running.plan?.id ?? 'no plan'}, and not the timing of ${committed?.id}`;
    this.#violate('the committed timing runs', node.id, message);
  }
}
