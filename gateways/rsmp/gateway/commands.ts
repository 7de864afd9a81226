/**
 * Executes SXL commands. Each is translated into the command that an operator would submit with
 * `greenwave plan`, `preempt` or `priority`, and is committed to the replicated log in the same
 * way.
 */

import { isEndedBy, isLampOrder } from '../../../machines/district/commands/overrides.ts';
import { findOutdatedBase } from '../../../machines/district/proposals/derived-commands.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { withAgreedPlans } from '../../../protocol/district/log/agreed-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { type Order, orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { cycleTimingOf, markFreeIntersections, runsFree } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { describeWait } from '../../../protocol/district/status/startup-status.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Arguments, SupportedCommand } from '../exchange-list/commands.ts';
import { type Component, type SiteNames, UncertainOutcomeError } from '../session/equipment.ts';
import type { AlarmInputs } from './alarm-inputs.ts';
import type { BandTimeout } from './band-timeout.ts';
import { parseBitBlocks } from './bit-blocks.ts';
import type { DetectorLogic } from './detectors.ts';
import type { Input } from './inputs.ts';
import type { IntersectionView } from './intersection-view.ts';
import {
  buildActivatePlanCommand,
  buildChangePlanCommand,
  buildReleasePlanCommand,
  type PlanChangeRequest,
  type PlanContext,
} from './plan-commands.ts';
import type { PositionReturn } from './position-return.ts';
import type { PriorityRequests } from './priority-requests.ts';
import type { SecurityCodes } from './security-codes.ts';
import { invertOffset } from './time-plans.ts';
import { buildTimeTablesCommand, buildWeekTableCommand } from './timetables.ts';

const MINUTE_MS = 60_000;
/** Maximum preemption duration that the district accepts. */
const MAX_PREEMPTION_S = 600;
/**
 * Duration of the signals' start-up sequence after a restart command, including the time needed to
 * end the current greens.
 */
const RESTART_MS = 60_000;
/** Defaults for the estimated time of arrival and the level of a priority request. */
const DEFAULT_ETA_S = 30;
const DEFAULT_LEVEL = 7;

export interface CommandContext {
  readonly district: District;
  readonly view: IntersectionView;
  readonly names: SiteNames;
  /** The address of the supervisor that sent the command. */
  readonly supervisor: string;
  /** Returns the current replicated state. Rejects if the district has no leader. */
  readonly state: () => Promise<State>;
  /** Submits a command to the district and resolves when it is committed. */
  readonly commit: (command: Command) => Promise<unknown>;
  /** How long an input or detector stays forced on or off after a supervisor's command. */
  readonly forcedMs: number;
  readonly priorities: PriorityRequests;
  readonly codes: SecurityCodes | undefined;
  /** Sets the site's clock. */
  readonly setClock: (ms: number) => void;
  /** Returns the majority time. */
  readonly wallMs: () => number;
  readonly positionReturn: PositionReturn;
  readonly bandTimeout: BandTimeout;
  readonly alarmInputs: AlarmInputs;
}

type CommandHandler = (context: CommandContext, values: Arguments, component: Component) => unknown;

const reject = (reason: string): never => {
  throw new OperatorError(reason);
};

type OverrideFields = Pick<Order, 'order' | 'of' | 'on' | 'value' | 'forMs'> & {
  readonly suspends?: true;
};

/** The nodes count the duration down. The end time is for display. */
const setOverride = ({ commit, view, wallMs }: CommandContext, order: OverrideFields) =>
  commit({
    kind: 'order.give',
    intersection: view.intersection.id,
    ...order,
    ...(order.forMs !== undefined && { untilMs: wallMs() + order.forMs }),
  });

/**
 * Ends an override or a preemption. The command is submitted even if none seems to be active,
 * because an earlier command with an uncertain outcome may be about to take effect. The district
 * refuses the command if there is nothing to end, which is a success.
 */
const cancel = async (
  { commit, state }: CommandContext,
  command: Command,
  isActive: (state: State) => boolean,
) => {
  try {
    await commit(command);
  } catch (error) {
    if (error instanceof UncertainOutcomeError || isActive(await state())) throw error;
  }
};

const cancelOverride = (context: CommandContext, fields: Pick<OverrideFields, 'order' | 'of'>) => {
  const command = {
    kind: 'order.end',
    intersection: context.view.intersection.id,
    ...fields,
  } as const;
  return cancel(context, command, ({ orders = [] }) => orders.some(isEndedBy(command)));
};

const findLampOverride = ({ view }: CommandContext, { orders = [] }: State): Order | undefined =>
  orders.find((order) => order.intersection === view.intersection.id && isLampOrder(order));

const setNormalControl = async (context: CommandContext, forMs: number) => {
  const { view, positionReturn, supervisor } = context;
  const active = findLampOverride(context, await context.state());
  const kinds = active
    ? { order: active.order }
    : { order: 'flash' as const, alsoEnds: ['dark' as const] };
  const command = { kind: 'order.end', intersection: view.intersection.id, ...kinds } as const;
  await cancel(context, command, (state) => findLampOverride(context, state) !== undefined);
  if (forMs === 0) positionReturn.cancel();
  else
    positionReturn.schedule(active && orderedLamps([active]) ? active : undefined, {
      afterMs: forMs,
      supervisor,
    });
};

const force = (
  context: CommandContext,
  order: 'sensor' | 'input' | 'output',
  of: string,
  on: boolean,
) => setOverride(context, { order, of, on, forMs: context.forcedMs });

const requireInput = ({ view: { inputs } }: CommandContext, number: number): Input =>
  inputs.find((one) => one.number === number) ??
  reject(`Unknown input ${number}; available inputs: ${inputs.map((one) => one.number).join(',')}`);

/** Forces an input on or off, or releases it if `isOn` is undefined. */
const setInput = async (context: CommandContext, number: number, isOn: boolean | undefined) => {
  const { alarmInputs, forcedMs } = context;
  if (alarmInputs.numbers.includes(number)) {
    if (isOn === undefined) alarmInputs.release(number);
    else alarmInputs.force(number, { isOn, forMs: forcedMs });
    return;
  }
  const { of } = requireInput(context, number);
  await (isOn === undefined
    ? cancelOverride(context, { order: 'input', of })
    : force(context, 'input', of, isOn));
};

const requireDetector = ({ view: { detectors } }: CommandContext, number: number): DetectorLogic =>
  detectors.find((one) => one.number === number) ?? reject(`Unknown detector logic ${number}`);

const requireGroup = (
  { view: { ownNumbers, intersection } }: CommandContext,
  number: number,
): string =>
  intersection.groups.find(({ id }) => ownNumbers.groups.get(id) === number)?.id ??
  reject(`Unknown signal group ${number}`);

/** Submits a single transit signal priority request for a signal group. */
const requestGreen = ({ view, commit }: CommandContext, group: string) => {
  const { id: intersection } = view.intersection;
  const id = `rsmp:${digestOf([intersection, group, view.nowMs()])}`;
  return commit({ kind: 'priority.call', id, intersection, group, forS: DEFAULT_ETA_S });
};

const toPlanContext = async (context: CommandContext): Promise<PlanContext> => {
  const { district, view } = context;
  const state = await context.state();
  return { district: withAgreedPlans(district, state), numbers: view.numbers, state };
};

/** Of the commands that are derived from the same value, one succeeds in each attempt. */
const DERIVE_ATTEMPTS_MAX = 32;

/**
 * Commits a command that is built from the current state, and builds it again if that has changed
 * meanwhile. A supervisor may change the offsets at all sites at once.
 */
const commitDerived = async (
  context: CommandContext,
  build: (planContext: PlanContext) => Command | undefined,
): Promise<{ command: Command | undefined; state: State }> => {
  for (let attempt = 1; ; attempt += 1) {
    const planContext = await toPlanContext(context);
    const command = build(planContext);
    try {
      if (command) await context.commit(command);
      return { command, state: planContext.state };
    } catch (error) {
      const mayRetry = command && error instanceof OperatorError && attempt < DERIVE_ATTEMPTS_MAX;
      if (!mayRetry || findOutdatedBase(await context.state(), command).length === 0) throw error;
    }
  }
};

/** Selects or changes a plan, which is then subject to the timeout of M0023. */
const forcePlan = async (
  context: CommandContext,
  build: (planContext: PlanContext) => Command | undefined,
) => {
  const { command, state } = await commitDerived(context, build);
  const plan = command?.kind === 'plan.adopt' ? command.plan : state.plan;
  if (plan) context.bandTimeout.recordForced(plan, context.supervisor);
};

/** Changes the timings of the active plan. In the SXL, plan 0 means no plan. */
const changePlan = (
  context: CommandContext,
  plan: string | undefined,
  changes: PlanChangeRequest['changes'],
) =>
  Number(plan) === 0
    ? undefined
    : forcePlan(context, (planContext) =>
        buildChangePlanCommand(Number(plan), { ...planContext, changes }),
      );

/** Parses a list of number pairs, such as `1-50,2-10`. */
const parsePairs = (text: string, expected: string): (readonly [number, number])[] =>
  text.split(',').map((pair) => {
    const [, first, second] =
      /^\s*(\d{1,3})-(\d{1,3})\s*$/.exec(pair) ??
      reject(`Invalid value "${text}": expected ${expected}`);
    return [Number(first), Number(second)];
  });

/** Returns the signal group to which a priority request refers, if it refers to one. */
const findRequestedGroup = (context: CommandContext, { signalGroupId, inputId }: Arguments) => {
  if (signalGroupId === undefined) {
    return inputId === undefined ? undefined : requireInput(context, Number(inputId)).group;
  }
  const component = context.names.componentOf(signalGroupId);
  return component?.kind === 'group'
    ? requireGroup(context, component.number)
    : reject(`Unknown signal group ${signalGroupId}`);
};

const requestPriority: CommandHandler = async (context, values) => {
  const { requestId: id = '', type, eta, level } = values;
  const { priorities, view, commit } = context;
  const group = findRequestedGroup(context, values);
  if (type === 'new') {
    if (group === undefined)
      return reject('A priority request must identify the movement by signalGroupId or inputId');
    const { id: intersection } = view.intersection;
    const call = { id: `rsmp:${digestOf([intersection, id])}`, intersection, group };
    return priorities.add({
      id,
      group,
      level: Number(level ?? DEFAULT_LEVEL),
      etaS: Number(eta ?? DEFAULT_ETA_S),
      call: (forS) => commit({ kind: 'priority.call', ...call, forS }),
    });
  }
  if (group !== undefined && group !== (priorities.groupOf(id) ?? group)) {
    reject(`The movement of priority request ${id} cannot be changed`);
  }
  if (type === 'cancel') return priorities.cancel(id);
  const toNumber = (text: string | undefined) => (text === undefined ? undefined : Number(text));
  priorities.update(id, { level: toNumber(level), etaS: toNumber(eta) });
};

export const commandHandlers: Readonly<Record<SupportedCommand, CommandHandler>> = {
  M0001: async (context, { status, timeout = '0', intersection = '0' }) => {
    const { ownNumbers } = context.view;
    if (!['0', '1', `${ownNumbers.device}`].includes(intersection)) {
      reject(`Unknown intersection ${intersection}: this site has only one intersection`);
    }
    const forMs = Number(timeout) * MINUTE_MS;
    const order = status === 'Dark' ? 'dark' : 'flash';
    if (status === 'NormalControl') await setNormalControl(context, forMs);
    else await setOverride(context, { order, ...(forMs > 0 && { forMs, suspends: true }) });
    // This command itself replaces or ends an order that a node cannot verify.
    const wait = context.view.reports.waits.find((one) => one.status !== 'unverifiedOrder');
    if (wait) {
      throw new UncertainOutcomeError(
        `M0001 takes effect later: ${describeWait(wait, context.view.intersection.id)}`,
      );
    }
    if (!context.view.isResponding()) {
      throw new UncertainOutcomeError(
        `M0001 takes effect when the nodes of ${context.view.intersection.id} respond again`,
      );
    }
  },
  M0002: async (context, { status, timeplan }) => {
    if (status === 'True') {
      return forcePlan(context, (planContext) =>
        buildActivatePlanCommand(Number(timeplan), planContext),
      );
    }
    const command = buildReleasePlanCommand(await toPlanContext(context));
    if (command) await context.commit(command);
  },
  M0003: (_, { status, traficsituation }) => {
    if (status === 'True' && traficsituation !== '1')
      reject('Only traffic situation 1 is supported');
  },
  // The site closes its connection after it has sent the command response.
  M0004: async (context, { status }) => {
    if (status !== 'True') return;
    if (findLampOverride(context, await context.state())) return;
    await setOverride(context, { order: 'flash', forMs: RESTART_MS });
  },
  M0005: async (context, { status, emergencyroute }) => {
    const { view, commit } = context;
    const { id: intersection } = view.intersection;
    const [group] =
      [...view.ownNumbers.preemptions].find(([, number]) => number === Number(emergencyroute)) ??
      reject(`Unknown emergency route ${emergencyroute}`);
    const id = `rsmp:${digestOf([intersection, group])}`;
    if (status === 'True') {
      await commit({ kind: 'preempt.call', id, intersection, group, forS: MAX_PREEMPTION_S });
    } else {
      await cancel(context, { kind: 'preempt.clear', id }, ({ preemptions = [] }) =>
        preemptions.some((one) => one.id === id),
      );
    }
  },
  M0006: (context, { status, input }) =>
    setInput(context, Number(input), status === 'True' ? true : undefined),
  M0007: (context, { status }) =>
    status === 'True'
      ? setOverride(context, { order: 'fixed' })
      : cancelOverride(context, { order: 'fixed' }),
  M0008: (context, { status, mode }, { number }) => {
    const { of } = requireDetector(context, number);
    return status === 'True'
      ? force(context, 'sensor', of, mode === 'True')
      : cancelOverride(context, { order: 'sensor', of });
  },
  M0010: (context, { status }, { number }) =>
    status === 'True' ? requestGreen(context, requireGroup(context, number)) : undefined,
  M0011: (context, { status }, { number }) => {
    const group = requireGroup(context, number);
    const { conflicts } = context.view.intersection;
    if (status !== 'True') return;
    const [one, other] =
      conflicts.find((pair) => pair.includes(group)) ??
      reject(`Signal group ${number} conflicts with no other group, so it cannot be stopped`);
    return requestGreen(context, one === group ? other : one);
  },
  M0012: async (context, { status = '' }) => {
    const { set } = parseBitBlocks(status);
    for (const [group, number] of context.view.ownNumbers.groups) {
      if (set.includes(number)) await requestGreen(context, group);
    }
  },
  M0013: async (context, { status = '' }) => {
    const { set, unset } = parseBitBlocks(status);
    const numbers = context.view.inputs.map(({ number }) => number);
    for (const number of [...numbers, ...context.alarmInputs.numbers]) {
      if (set.includes(number)) await setInput(context, number, true);
      else if (unset.includes(number)) await setInput(context, number, undefined);
    }
  },
  M0014: (context, { plan, status = '' }) =>
    changePlan(context, plan, (activePlan, configuredPlan) => {
      const { id: intersection } = context.view.intersection;
      const activeSplits =
        activePlan.intersections.find(({ id }) => id === intersection)?.splits ?? [];
      const baseSplits =
        configuredPlan?.intersections.find(({ id }) => id === intersection)?.splits ?? activeSplits;
      const splits = parsePairs(status, 'band and extension, such as 1-12').map(
        ([band, extensionS]) => {
          const split = activeSplits[band - 1] ?? reject(`Unknown dynamic band ${band}`);
          const configuredS =
            baseSplits.find(({ stage }) => stage === split.stage)?.splitS ?? split.splitS;
          return { intersection, stage: split.stage, splitS: configuredS + extensionS };
        },
      );
      return { splits };
    }),
  M0015: (context, { plan, status }) =>
    changePlan(context, plan, (activePlan) => {
      const { id: intersection } = context.view.intersection;
      if (runsFree(markFreeIntersections(activePlan, [context.view.intersection]), intersection))
        reject(`${intersection} runs free under time plan ${plan}, so it has no offset`);
      const offsetS = invertOffset(Number(status), cycleTimingOf(activePlan, intersection).cycleS);
      return { offsets: [{ intersection, offsetS }] };
    }),
  M0016: async (context, { status = '' }) => {
    await commitDerived(context, (planContext) => buildWeekTableCommand(status, planContext));
  },
  M0017: async (context, { status = '' }) => {
    await commitDerived(context, (planContext) => buildTimeTablesCommand(status, planContext));
  },
  M0018: (context, { plan, status }) =>
    changePlan(context, plan, () => ({ cycleS: Number(status) })),
  M0019: (context, { status, input, inputValue }) =>
    setInput(context, Number(input), status === 'True' ? inputValue === 'True' : undefined),
  // In the RSMP command M0020, `False` forces the output and `True` cancels the forcing, as the SXL
  // specifies.
  M0020: (context, { status, output = '', outputValue }) =>
    status === 'False'
      ? force(context, 'output', output, outputValue === 'True')
      : cancelOverride(context, { order: 'output', of: output }),
  M0021: async (context, { status = '' }) => {
    // Check all detectors first, so that an unknown one leaves the others unchanged.
    const levels = parsePairs(status, 'loop number and sensitivity, such as 1-50').map(
      ([number, value]) => ({ of: requireDetector(context, number).of, value }),
    );
    for (const level of levels) await setOverride(context, { order: 'sensitivity', ...level });
  },
  M0022: requestPriority,
  M0023: ({ bandTimeout }, { status }) => bandTimeout.setMinutes(Number(status)),
  M0103: ({ codes }, { status, oldSecurityCode = '', newSecurityCode = '' }) => {
    const level = status === 'Level1' ? 1 : 2;
    if (!codes) return reject('No security code file is configured');
    const refusal = codes.verify(level, oldSecurityCode);
    if (refusal !== undefined) reject(refusal);
    codes.change(level, newSecurityCode);
  },
  M0104: ({ setClock }, { year, month, day, hour, minute, second }) => {
    const date = new Date(0);
    date.setUTCFullYear(Number(year), Number(month) - 1, Number(day));
    if (date.getUTCDate() !== Number(day))
      reject(`The date ${year}-${month}-${day} does not exist`);
    setClock(date.setUTCHours(Number(hour), Number(minute), Number(second)));
  },
};
