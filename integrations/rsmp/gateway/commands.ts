/**
 * Executes SXL commands. Each is translated into the command that an operator would submit with
 * `greenwave plan`, `preempt` or `priority`, and is committed to the replicated log in the same
 * way.
 */

import { isLampOrder } from '../../../machines/replicated-state/orders.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import type { Order } from '../../../protocol/cluster/orders.ts';
import { digestOf } from '../../../protocol/digest.ts';
import { cycleSecondsOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Arguments, SupportedCommand } from '../exchange-list/commands.ts';
import type { Component, SiteNames } from '../session/equipment.ts';
import { parseBitBlocks } from './bit-blocks.ts';
import type { DetectorLogic } from './detectors.ts';
import type { Input } from './inputs.ts';
import type { IntersectionView } from './intersection-view.ts';
import {
  buildActivatePlanCommand,
  buildChangePlanCommand,
  buildReleasePlanCommand,
} from './plan-commands.ts';
import type { PriorityRequests } from './priority-requests.ts';
import type { SecurityCodes } from './security-codes.ts';
import { buildTimeTablesCommand, buildWeekTableCommand } from './timetables.ts';

const MINUTE_MS = 60_000;
/** Maximum preemption duration that the district accepts. */
const MAX_PREEMPTION_S = 600;
/**
 * Duration of the signals' start-up sequence after a restart command, including the time needed to
 * end the current greens.
 */
const RESTART_MS = 60_000;
/**
 * Default estimated time of arrival of a priority vehicle, and the extra time allowed for a late
 * arrival.
 */
const DEFAULT_ETA_S = 30;
const LATE_ARRIVAL_MARGIN_S = 30;

export interface CommandContext {
  readonly district: District;
  readonly view: IntersectionView;
  readonly names: SiteNames;
  readonly state: () => State;
  /** Submits a command to the district and resolves when it is committed. */
  readonly commit: (command: Command) => Promise<unknown>;
  /** How long an input or detector stays forced on or off after a supervisor's command. */
  readonly forcedMs: number;
  readonly priorities: PriorityRequests;
  readonly codes: SecurityCodes | undefined;
  /** Sets the site's clock. */
  readonly setClock: (ms: number) => void;
  readonly setBandTimeout: (minutes: number) => void;
}

type CommandHandler = (context: CommandContext, values: Arguments, component: Component) => unknown;

const reject = (reason: string): never => {
  throw new OperatorError(reason);
};

type OverrideFields = Omit<Order, 'intersection'>;

const setOverride = ({ commit, view }: CommandContext, order: OverrideFields) =>
  commit({ kind: 'order.give', intersection: view.intersection.id, ...order });

/** Cancels an override if it is active. */
const cancelOverride = async (
  { commit, view }: CommandContext,
  { order, of }: Pick<OverrideFields, 'order' | 'of'>,
) => {
  const isMatch = (one: Order) => one.order === order && (of === undefined || one.of === of);
  if (!view.orders().some(isMatch)) return;
  const { id: intersection } = view.intersection;
  await commit({ kind: 'order.end', intersection, order, ...(of !== undefined && { of }) });
};

const force = (
  context: CommandContext,
  order: 'sensor' | 'input' | 'output',
  of: string,
  on: boolean,
) => setOverride(context, { order, of, on, untilMs: Date.now() + context.forcedMs });

const requireInput = ({ view: { inputs } }: CommandContext, number: number): Input =>
  inputs.find((one) => one.number === number) ??
  reject(`Unknown input ${number}; available inputs: ${inputs.map((one) => one.number).join(',')}`);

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

const toPlanContext = ({ district, view, state }: CommandContext) => ({
  district,
  numbers: view.numbers,
  state: state(),
});

const commitIfAny = ({ commit }: CommandContext, command: Command | undefined) =>
  command && commit(command);

const requestPriority: CommandHandler = async (context, values) => {
  const { requestId: id = '', type, eta, signalGroupId, inputId } = values;
  const { priorities, names, view, commit } = context;
  const nowMs = view.nowMs();
  const existing = priorities.find(id);
  if (type !== 'new' && !existing) reject(`Unknown priority request ${id}`);
  if (type === 'cancel') return priorities.end(id, 'completed', nowMs);
  if (type === 'new' && existing) reject(`Priority request ${id} already exists`);
  if (priorities.isFull) reject('Too many priority requests');
  const component = signalGroupId === undefined ? undefined : names.componentOf(signalGroupId);
  const group =
    existing?.group ??
    (component?.kind === 'group' ? requireGroup(context, component.number) : undefined) ??
    (inputId === undefined ? undefined : requireInput(context, Number(inputId)).group) ??
    reject('A priority request must identify the movement by signalGroupId or inputId');
  const etaS = eta === undefined ? DEFAULT_ETA_S : Number(eta);
  priorities.add(id, group, { nowMs, etaS });
  const { id: intersection } = view.intersection;
  const call = { id: `rsmp:${digestOf([intersection, id])}`, intersection, group };
  try {
    await commit({ kind: 'priority.call', ...call, forS: etaS + LATE_ARRIVAL_MARGIN_S });
    priorities.markCommitted(id);
  } catch (error) {
    priorities.end(id, 'rejected', view.nowMs());
    throw error;
  }
};

export const commandHandlers: Readonly<Record<SupportedCommand, CommandHandler>> = {
  M0001: async (context, { status, timeout = '0', intersection = '0' }) => {
    const { ownNumbers } = context.view;
    if (!['0', '1', `${ownNumbers.device}`].includes(intersection)) {
      reject(`Unknown intersection ${intersection}: this site has only one intersection`);
    }
    if (status === 'NormalControl') {
      for (const order of ['flash', 'dark', 'stage'] as const)
        await cancelOverride(context, { order });
      return;
    }
    const order = status === 'Dark' ? 'dark' : 'flash';
    const untilMs = Date.now() + Number(timeout) * MINUTE_MS;
    await setOverride(context, { order, ...(timeout !== '0' && { untilMs }) });
  },
  M0002: (context, { status, timeplan }) =>
    commitIfAny(
      context,
      status === 'True'
        ? buildActivatePlanCommand(Number(timeplan), toPlanContext(context))
        : buildReleasePlanCommand(toPlanContext(context)),
    ),
  M0003: (_, { status, traficsituation }) => {
    if (status === 'True' && traficsituation !== '1')
      reject('Only traffic situation 1 is supported');
  },
  // The site closes its connection after it has sent the command response.
  M0004: async (context) => {
    const hasLampOverride = context.view.orders().some(isLampOrder);
    if (!hasLampOverride)
      await setOverride(context, { order: 'flash', untilMs: Date.now() + RESTART_MS });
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
    } else if (view.preemptions().some((one) => one.id === id)) {
      await commit({ kind: 'preempt.clear', id });
    }
  },
  M0006: (context, { status, input }) => {
    const { of } = requireInput(context, Number(input));
    return status === 'True'
      ? force(context, 'input', of, true)
      : cancelOverride(context, { order: 'input', of });
  },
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
    const [one, other] = conflicts.find((pair) => pair.includes(group)) ?? [group, group];
    return status === 'True' ? requestGreen(context, one === group ? other : one) : undefined;
  },
  M0012: async (context, { status = '' }) => {
    const { set } = parseBitBlocks(status);
    for (const [group, number] of context.view.ownNumbers.groups) {
      if (set.includes(number)) await requestGreen(context, group);
    }
  },
  M0013: async (context, { status = '' }) => {
    const { set, unset } = parseBitBlocks(status);
    for (const { number, of } of context.view.inputs) {
      if (set.includes(number)) await force(context, 'input', of, true);
      else if (unset.includes(number)) await cancelOverride(context, { order: 'input', of });
    }
  },
  M0014: (context, { plan, status = '' }) => {
    const bands = status.split(',').map((band) => band.split('-').map(Number));
    const { id: intersection } = context.view.intersection;
    const command = buildChangePlanCommand(Number(plan), {
      ...toPlanContext(context),
      changes: (activePlan, configuredPlan) => {
        const activeSplits =
          activePlan.intersections.find(({ id }) => id === intersection)?.splits ?? [];
        const baseSplits =
          configuredPlan?.intersections.find(({ id }) => id === intersection)?.splits ??
          activeSplits;
        const splits = bands.map(([band = 0, extensionS = Number.NaN]) => {
          const split = activeSplits[band - 1];
          if (!split || !(extensionS >= 0)) return reject(`Unknown dynamic band ${band}`);
          const configuredS =
            baseSplits.find(({ stage }) => stage === split.stage)?.splitS ?? split.splitS;
          return { intersection, stage: split.stage, splitS: configuredS + extensionS };
        });
        return { splits };
      },
    });
    return commitIfAny(context, command);
  },
  M0015: (context, { plan, status }) => {
    const { id: intersection } = context.view.intersection;
    const command = buildChangePlanCommand(Number(plan), {
      ...toPlanContext(context),
      changes: (timed) => ({
        offsets: [{ intersection, offsetS: Number(status) % cycleSecondsOf(timed, intersection) }],
      }),
    });
    return commitIfAny(context, command);
  },
  M0016: (context, { status = '' }) =>
    context.commit(buildWeekTableCommand(status, toPlanContext(context))),
  M0017: (context, { status = '' }) =>
    context.commit(buildTimeTablesCommand(status, toPlanContext(context))),
  M0018: (context, { plan, status }) =>
    commitIfAny(
      context,
      buildChangePlanCommand(Number(plan), {
        ...toPlanContext(context),
        changes: () => ({ cycleS: Number(status) }),
      }),
    ),
  M0019: (context, { status, input, inputValue }) => {
    const { of } = requireInput(context, Number(input));
    return status === 'True'
      ? force(context, 'input', of, inputValue === 'True')
      : cancelOverride(context, { order: 'input', of });
  },
  // In the RSMP command M0020, `False` forces the output and `True` cancels the forcing, as the SXL
  // specifies.
  M0020: (context, { status, output = '', outputValue }) =>
    status === 'False'
      ? force(context, 'output', output, outputValue === 'True')
      : cancelOverride(context, { order: 'output', of: output }),
  M0021: async (context, { status = '' }) => {
    const levels = status.split(',').map((one) => /^\s*(\d{1,3})-(\d{1,3})\s*$/.exec(one));
    for (const level of levels) {
      const [, number, value] =
        level ??
        reject(`Invalid sensitivity "${status}": expected loop number and level, such as 1-50`);
      const { of } = requireDetector(context, Number(number));
      await setOverride(context, { order: 'sensitivity', of, value: Number(value) });
    }
  },
  M0022: requestPriority,
  M0023: ({ setBandTimeout }, { status }) => setBandTimeout(Number(status)),
  M0103: ({ codes }, { status, oldSecurityCode = '', newSecurityCode = '' }) => {
    const level = status === 'Level1' ? 1 : 2;
    if (!codes) return reject('No security code file is configured');
    const refusal = codes.verify(level, oldSecurityCode);
    if (refusal !== undefined) reject(refusal);
    codes.change(level, newSecurityCode);
  },
  M0104: ({ setClock }, { year, month, day, hour, minute, second }) => {
    const parts = [year, month, day, hour, minute, second].map(Number);
    const [y = 0, m = 1, ...rest] = parts;
    setClock(Date.UTC(y, m - 1, ...(rest as [number, number, number, number])));
  },
};
