/**
 * The ordered list of rules that decides every green under adaptive control. Each rule holds the
 * green, forces a change or restricts the next stage, and the decision carries its name.
 *
 * A rule either decides by itself, or asks the rules below it. It may narrow their limits first, and
 * may overrule their decision afterwards, because some rules depend on the stage that would follow.
 * A higher rule therefore always wins. The planner is the last entry.
 *
 * What ranks above the list applies to every kind of control: `transition.ts` times each change, and
 * `phases.ts` runs overrides and preemptions without asking the list.
 */
import { assert } from '../../../protocol/assert.ts';
import type { Stage } from '../../../protocol/district/district.ts';
import { DEFAULT_DILEMMA_EXTENSION_S } from '../../../protocol/district/signal-rules.ts';
import { lampIn } from '../../intersection-model/green-times.ts';
import { planNextStage } from '../planner/adaptive-planner.ts';
import type { GreenLimits, TimedView, TrafficView } from '../planner/planner-input.ts';
import { stageTableOf } from '../planner/stage-table.ts';
import { findDeadlines } from '../stages/waiting-limit.ts';
import { catchesVehicle } from './dilemma-zone.ts';
import { findRestingWalks } from './free-walks.ts';
import { cutsQueue } from './gated-service.ts';
import { limitToMaxima, listStagesInOrder } from './green-limits.ts';
import {
  canEndSoon,
  canRecycle,
  type DueChange,
  isExtendedForTransit,
  isOwnGroupOverdue,
  keepWaitingLimit,
  timeChange,
  timeChosenChange,
  timeRecycle,
  type Update,
} from './sensor-update.ts';
import { findRequestedStage, followRequest, isLimited } from './stage-request.ts';

export type RuleName =
  | 'waitingLimit'
  | 'transitExtension'
  | 'minimumGreen'
  | 'freeWalk'
  | 'longWait'
  | 'transitPriority'
  | 'stageOrder'
  | 'maximumGreen'
  | 'dilemmaZone'
  | 'pedestrianRecycle'
  | 'gatedService'
  | 'externalRequest'
  | 'planner';

export interface Decision {
  /** The rule that holds the green, or that ends it. */
  readonly rule: RuleName;
  /** The stage that is wanted next, or null to hold the green. */
  readonly stage: Stage | null;
  /** The change to that stage, or null if it need not begin yet. */
  readonly change: DueChange | null;
}

/** The running green at a sensor update. */
interface RunningGreen extends Update {
  readonly view: TimedView;
  /** Returns the stage that the planner wants next, or null to hold the green. */
  readonly plan: typeof planNextStage;
}

/** What the higher rules leave to a rule. */
interface Limits extends GreenLimits {
  /** The signal groups whose stages no lower rule may end at a maximum, exclude or delay. */
  readonly favoured: readonly string[];
}

interface Rule {
  readonly name: RuleName;
  /** What the rule does, for the manual's table of precedence. */
  readonly text: string;
  /** `askBelow` returns the decision of the lower rules, within limits that it may narrow. */
  readonly decide: (
    green: RunningGreen,
    limits: Limits,
    askBelow: (narrowed?: Partial<Limits>) => Decision,
  ) => Decision;
}

export const GREEN_RULES: readonly Rule[] = [
  {
    name: 'waitingLimit',
    text: 'Changes to the most urgent stage if any other decision would break the waiting limit',
    decide: (green, _, askBelow) => {
      const decision = askBelow();
      const change = keepWaitingLimit(green, decision.change);
      return change === decision.change ? decision : begin('waitingLimit', change);
    },
  },
  {
    name: 'transitExtension',
    text: 'Holds the green for up to 10 s for a transit vehicle without an arrival time',
    decide: (green, _, askBelow) =>
      isExtendedForTransit(green) ? hold('transitExtension') : askBelow(),
  },
  {
    name: 'minimumGreen',
    text: 'Holds the green while a minimum green or a pedestrian clearance would delay the next stage',
    decide: (green, _, askBelow) => {
      if (!canEndSoon(green)) return hold('minimumGreen');
      const decision = askBelow();
      return decision.stage && !decision.change ? hold('minimumGreen') : decision;
    },
  },
  {
    name: 'freeWalk',
    text: 'Adds a walk that no traffic of the stage crosses, if that serves everybody who waits',
    decide: (green, _, askBelow) => {
      const stage = findRestingWalks(green.view);
      return stage ? { rule: 'freeWalk', stage, change: timeChange(green, stage, []) } : askBelow();
    },
  },
  {
    name: 'longWait',
    text: 'Changes to a stage for the signal group that has waited too long',
    decide: (green, _, askBelow) => {
      const { stage, expected } = green.view;
      if (expected.overdue.length === 0) return askBelow();
      if (isOwnGroupOverdue(green)) return { rule: 'longWait', stage, change: timeRecycle(green) };
      const decision = askBelow({ favoured: expected.overdue.slice(0, 1) });
      return decision.rule === 'planner' ? { ...decision, rule: 'longWait' } : decision;
    },
  },
  {
    name: 'transitPriority',
    text: 'Exempts the stages that serve a transit call from the rules below, and leaves the choice to the planner',
    decide: ({ view }, { favoured }, askBelow) => {
      const called = (view.transit ?? []).map(({ group }) => group);
      const decision = askBelow({ favoured: [...favoured, ...called] });
      const isForTransit =
        decision.rule === 'planner' && serves(decision.stage ?? view.stage, called);
      return isForTransit && view.expected.overdue.length === 0
        ? { ...decision, rule: 'transitPriority' }
        : decision;
    },
  },
  {
    name: 'stageOrder',
    text: 'With `keepsStageOrder`, skips no stage for which traffic waits',
    decide: ({ view }, _, askBelow) =>
      view.intersection.keepsStageOrder && isLimited(view)
        ? askBelow({ next: listStagesInOrder(view) })
        : askBelow(),
  },
  {
    name: 'maximumGreen',
    text: 'Ends a vehicle green at its stated maximum while conflicting traffic waits',
    decide: ({ view }, limits, askBelow) => {
      if (!isLimited(view)) return askBelow();
      const { holdS, next } = limitToMaxima(view, limits.next);
      if (serves(view.stage, limits.favoured)) return askBelow({ next });
      const decision = askBelow({ holdS, next });
      return holdS === 0 && decision.stage ? { ...decision, rule: 'maximumGreen' } : decision;
    },
  },
  {
    name: 'dilemmaZone',
    text: 'Holds a fast through green while a vehicle is in its dilemma zone',
    decide: ({ view, current, atMs }, { holdS, favoured }, askBelow) => {
      const decision = askBelow();
      const { stage, change } = decision;
      if (!stage || !change || holdS === 0 || serves(stage, favoured) || !isLimited(view))
        return decision;
      const { dilemmaExtensionS = DEFAULT_DILEMMA_EXTENSION_S } = view.intersection;
      const canExtend = (current.dilemmaMs ?? 0) / 1000 + view.expected.stepS <= dilemmaExtensionS;
      const ends = { before: current.times, after: change.next.times, atMs };
      return canExtend && catchesVehicle(view, ends) ? hold('dilemmaZone') : decision;
    },
  },
  {
    name: 'pedestrianRecycle',
    text: 'Gives a called crossing of the current stage another walk if nobody else waits',
    decide: (green, _, askBelow) => {
      const decision = askBelow();
      const change = !decision.change && canRecycle(green) && timeRecycle(green);
      return change ? begin('pedestrianRecycle', change) : decision;
    },
  },
  {
    name: 'gatedService',
    text: 'Holds a protected green until the queue that stood at its start has left',
    decide: ({ view }, { holdS }, askBelow) => {
      const decision = askBelow();
      const { stage } = decision;
      const isHeld = stage && holdS > 0 && !findRequestedStage(view) && cutsQueue(view, stage);
      return isHeld ? hold('gatedService') : decision;
    },
  },
  {
    name: 'externalRequest',
    text: 'Holds or changes to the stage that an external controller requests',
    decide: (green, limits, askBelow) => {
      const { view, current, atMs } = green;
      const requested = findRequestedStage(view);
      if (!requested || limits.favoured.length > 0) return askBelow();
      const isAllowed =
        requested.id === view.stage.id
          ? limits.holdS > 0
          : limits.next.some(({ id }) => id === requested.id);
      if (!isAllowed) return askBelow({ holdS: 0 });
      const stage = followRequest(view, requested, atMs - current.fromMs);
      return choose('externalRequest', green, stage);
    },
  },
  {
    name: 'planner',
    text: 'Holds or changes, whichever costs the least delay',
    decide: (green, { holdS, next, favoured }) => {
      const { view } = green;
      const allowed = listOtherStages(view).filter(
        (one) => next.includes(one) || serves(one, favoured),
      );
      return choose('planner', green, green.plan({ ...view, limits: { holdS, next: allowed } }));
    },
  },
];

/** Decides whether the current green continues, or which change begins now. */
export const decideGreen = (update: Update, plan = planNextStage): Decision => {
  const { state, view, current, atMs } = update;
  const { times } = current;
  const history = { times, atMs, deadlines: findDeadlines(state, times, atMs) };
  const green = { ...update, view: { ...view, history }, plan };
  const ask = (rank: number, limits: Limits): Decision => {
    const rule = GREEN_RULES[rank];
    assert(rule, 'the last rule decides');
    return rule.decide(green, limits, (narrowed) => ask(rank + 1, { ...limits, ...narrowed }));
  };
  return ask(0, { holdS: Number.POSITIVE_INFINITY, next: listOtherStages(view), favoured: [] });
};

const hold = (rule: RuleName): Decision => ({ rule, stage: null, change: null });

const begin = (rule: RuleName, change: DueChange | null): Decision => ({
  rule,
  stage: change?.next.stage ?? null,
  change,
});

const choose = (rule: RuleName, green: RunningGreen, stage: Stage | null): Decision => ({
  rule,
  stage,
  change: stage && timeChosenChange(green, stage),
});

const serves = (stage: Stage, groups: readonly string[]): boolean =>
  groups.some((group) => lampIn(stage, group));

const listOtherStages = ({ intersection, stage }: TrafficView): Stage[] =>
  stageTableOf(intersection, stage).stages.filter(({ id }) => id !== stage.id);
