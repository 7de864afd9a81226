/**
 * The ordered list of rules that decides every green under the planner. Each rule holds the
 * green, forces a change or restricts the next stage, and the decision carries its name.
 *
 * A rule either decides by itself, or asks the rules below it. It may narrow their limits first, and
 * may overrule their decision afterwards, because some rules depend on the stage that would follow.
 * The list does not enforce those limits: each lower rule must honour `favoured` and `holdS` itself.
 * The planner is the last entry.
 *
 * The higher of two rules therefore does not always win. `gatedService` delays the `longWait` of a
 * vehicle, `transitPriority` and `stageOrder` force no change, the two walk rules yield to any other
 * demand, and a request is free of `gatedService` and, without `limitsRequests`, of the three limits.
 * `green-precedence.ci.test.ts` states the winner of each pair.
 *
 * NTCIP steering and the signal forecast leave out the rules that depend on a timed change, on the
 * node's walks or on an external controller. A steered controller times its own changes and serves
 * its pedestrians, and the forecast looks further ahead than those rules can.
 *
 * What ranks above the list applies to every kind of control: `sensor-control.ts` keeps the waiting
 * limit, `transition.ts` times each change, and `phases.ts` runs overrides and preemptions.
 */
import { assert } from '../../../../protocol/assert.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { lampIn } from '../../intersection-model/green-times.ts';
import { planNextStage } from '../planner/adaptive-planner.ts';
import type { GreenLimits, TimedView, TrafficView } from '../planner/planner-input.ts';
import { stageTableOf } from '../planner/stage-table.ts';
import { findRestingWalks } from './free-walks.ts';
import { countGatedVehicles } from './gated-service.ts';
import { limitToMaxima, listStagesInOrder } from './green-limits.ts';
import {
  canEndSoon,
  canRecycle,
  type DueChange,
  isOwnGroupOverdue,
  needsDilemmaExtension,
  timeChange,
  timeChosenChange,
  timeRecycle,
  type Update,
  withHistory,
} from './sensor-update.ts';
import { findRequestedStage, followRequest, isLimited } from './stage-request.ts';

type RuleName =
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

/** Returns the stage that the planner wants next within the view's limits, or null to hold. */
type Planner = typeof planNextStage;

/** The running green. */
interface RunningGreen {
  readonly view: TimedView;
  readonly plan: Planner;
  /** Set if the caller is the node that runs the lamps. Otherwise no change is timed. */
  readonly update?: Update;
}

/** What the higher rules leave to a rule. */
interface Limits extends GreenLimits {
  /** The signal groups whose stages are free of the stage order, maxima and dilemma zones. */
  readonly favoured: readonly string[];
  /** Whether a change may cut off the queue that the running green serves. */
  readonly mayCutQueue: boolean;
}

/** `askBelow` returns the decision of the lower rules, within limits that it may narrow. */
type Decide<Input> = (
  input: Input,
  limits: Limits,
  askBelow: (narrowed?: Partial<Limits>) => Decision,
) => Decision;

type Rule = {
  readonly name: RuleName;
  /** What the rule does, for the manual's table of precedence. */
  readonly text: string;
} & (
  | { readonly isNodeOnly: false; readonly decide: Decide<RunningGreen> }
  | { readonly isNodeOnly: true; readonly decide: Decide<Update> }
);

export const GREEN_RULES: readonly Rule[] = [
  {
    name: 'minimumGreen',
    text: 'Postpones a change that a minimum green or a pedestrian clearance would delay anyway',
    isNodeOnly: true,
    decide: (update, _, askBelow) => {
      if (!canEndSoon(update)) return hold('minimumGreen');
      const decision = askBelow();
      return decision.stage && !decision.change ? hold('minimumGreen') : decision;
    },
  },
  {
    name: 'freeWalk',
    text: 'Starts a walk beside the running stage, if nothing crosses it and nobody else waits',
    isNodeOnly: true,
    decide: (update, _, askBelow) => {
      const stage = findRestingWalks(update.view);
      return stage
        ? { rule: 'freeWalk', stage, change: timeChange(update, stage, []) }
        : askBelow();
    },
  },
  {
    name: 'longWait',
    text: 'Gives the next green to a group after a wait of 120 s, or 90 s at a crossing or on recall',
    isNodeOnly: false,
    decide: ({ view: { intersection, stage, expected }, update }, _, askBelow) => {
      if (expected.overdue.length === 0) return askBelow();
      if (update && isOwnGroupOverdue(update))
        return { rule: 'longWait', stage, change: timeRecycle(update) };
      // Cutting off one queue for another only moves the long wait there. At a saturated signal, the
      // greens would get ever shorter.
      const mayCutQueue = intersection.groups.some(
        ({ id, kind }) => kind === 'pedestrian' && expected.overdue.includes(id),
      );
      // The planner finds the way to that green, which may lead through another stage.
      const decision = askBelow({ favoured: expected.overdue.slice(0, 1), mayCutQueue });
      return decision.rule === 'planner' ? { ...decision, rule: 'longWait' } : decision;
    },
  },
  {
    name: 'transitPriority',
    text: 'Lets the planner hold or choose a stage for a transit call, free of the other rules below',
    isNodeOnly: false,
    decide: ({ view }, { favoured }, askBelow) => {
      const called = (view.transit ?? []).map(({ group }) => group);
      if (called.length === 0) return askBelow();
      const decision = askBelow({ favoured: [...favoured, ...called], mayCutQueue: true });
      const isOwn = favoured.length === 0 && decision.rule === 'planner';
      return isOwn && serves(decision.stage ?? view.stage, called)
        ? { ...decision, rule: 'transitPriority' }
        : decision;
    },
  },
  {
    name: 'stageOrder',
    text: 'With `keepsStageOrder`, skips no stage for which traffic waits',
    isNodeOnly: false,
    decide: ({ view }, _, askBelow) =>
      view.intersection.keepsStageOrder && isLimited(view)
        ? askBelow({ next: listStagesInOrder(view) })
        : askBelow(),
  },
  {
    name: 'maximumGreen',
    text: 'Ends a vehicle green at its stated maximum while conflicting traffic waits',
    isNodeOnly: false,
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
    isNodeOnly: true,
    decide: (update, { holdS, favoured }, askBelow) => {
      const decision = askBelow();
      const { stage, change } = decision;
      if (!stage || !change || holdS === 0 || serves(stage, favoured) || !isLimited(update.view))
        return decision;
      return needsDilemmaExtension(update, change) ? hold('dilemmaZone') : decision;
    },
  },
  {
    name: 'pedestrianRecycle',
    text: 'Gives a called crossing of the current stage another walk if nobody else waits',
    isNodeOnly: true,
    decide: (update, _, askBelow) => {
      const decision = askBelow();
      const change = !decision.change && canRecycle(update) && timeRecycle(update);
      return change ? { rule: 'pedestrianRecycle', stage: change.next.stage, change } : decision;
    },
  },
  {
    name: 'gatedService',
    text: "Holds a protected green until the queue that stood at its start has left, but not against a pedestrian's long wait",
    isNodeOnly: false,
    decide: ({ view }, { holdS, mayCutQueue }, askBelow) => {
      const decision = askBelow();
      const { stage } = decision;
      if (!stage || holdS === 0 || mayCutQueue || findRequestedStage(view)) return decision;
      return countGatedVehicles(view, stage) > 0 ? hold('gatedService') : decision;
    },
  },
  {
    name: 'externalRequest',
    text: 'Holds or changes to the stage that an external controller requests',
    isNodeOnly: true,
    decide: (update, limits, askBelow) => {
      const { view, current, atMs } = update;
      const requested = findRequestedStage(view);
      if (!requested || limits.favoured.length > 0) return askBelow();
      const isAllowed =
        requested.id === view.stage.id
          ? limits.holdS > 0
          : limits.next.some(({ id }) => id === requested.id);
      if (!isAllowed) return askBelow({ holdS: 0 });
      const stage = followRequest(view, requested, atMs - current.fromMs);
      return choose('externalRequest', update, stage);
    },
  },
  {
    name: 'planner',
    text: 'Holds or changes, whichever costs the least delay',
    isNodeOnly: false,
    decide: ({ view, plan, update }, { holdS, next, favoured }) => {
      const allowed = listOtherStages(view).filter(
        (one) => next.includes(one) || serves(one, favoured),
      );
      return choose('planner', update, plan({ ...view, limits: { holdS, next: allowed } }));
    },
  },
];

/** Decides whether the node's current green continues, or which change begins now. */
export const decideGreen = (update: Update): Decision =>
  askRules({ view: withHistory(update), plan: planNextStage, update });

/**
 * Chooses the next stage for a caller that times no change itself: NTCIP steering, or the signal
 * forecast. It leaves out the rules that are `isNodeOnly`, and asks `plan` as the last entry.
 */
export const decideStage = (view: TimedView, plan: Planner): Pick<Decision, 'rule' | 'stage'> =>
  askRules({ view, plan });

const askRules = (green: RunningGreen): Decision => {
  const ask = (rank: number, limits: Limits): Decision => {
    const rule = GREEN_RULES[rank];
    assert(rule, 'the last rule decides');
    const askBelow = (narrowed?: Partial<Limits>) => ask(rank + 1, { ...limits, ...narrowed });
    if (!rule.isNodeOnly) return rule.decide(green, limits, askBelow);
    return green.update ? rule.decide(green.update, limits, askBelow) : askBelow();
  };
  const next = listOtherStages(green.view);
  return ask(0, { holdS: Number.POSITIVE_INFINITY, next, favoured: [], mayCutQueue: false });
};

const hold = (rule: RuleName): Decision => ({ rule, stage: null, change: null });

const choose = (rule: RuleName, update: Update | undefined, stage: Stage | null): Decision => ({
  rule,
  stage,
  change: stage && update ? timeChosenChange(update, stage) : null,
});

const serves = (stage: Stage, groups: readonly string[]): boolean =>
  groups.some((group) => lampIn(stage, group));

const listOtherStages = ({ intersection, stage }: TrafficView): Stage[] =>
  stageTableOf(intersection, stage).stages.filter(({ id }) => id !== stage.id);
