/**
 * Executes SXL commands. Each is translated into the command that an operator would submit with
 * `greenwave plan`, `preempt` or `priority`, and is committed to the replicated log in the same
 * way.
 */
import { isLampOrder } from '../../../machines/replicated-state/orders.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import type { Order } from '../../../protocol/cluster/orders.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Arguments, ServedCommand } from '../exchange-list/commands.ts';
import type { Component, SiteNames } from '../session/equipment.ts';
import { readBits } from './bit-blocks.ts';
import type { DetectorLogic } from './detectors.ts';
import type { Input } from './inputs.ts';
import type { IntersectionView } from './intersection-view.ts';
import { changedByNumber, leadersChoice, planByNumber } from './plan-orders.ts';
import type { PriorityRequests } from './priority-requests.ts';
import type { SecurityCodes } from './security-codes.ts';
import { daysByOrder, weekByOrder } from './timetables.ts';

const MINUTE_MS = 60_000;
/** Maximum preemption duration that the district accepts. */
const ROUTE_S = 600;
/** Duration of the restart sequence, including the time needed to end the current greens. */
const RESTART_MS = 60_000;
/**
 * Default estimated time of arrival of a priority vehicle, and the extra time allowed for a late
 * arrival.
 */
const ETA_S = 30;
const LATE_S = 30;

export interface Place {
  readonly district: District;
  readonly view: IntersectionView;
  readonly names: SiteNames;
  readonly state: () => State;
  /** Submits a command to the district and resolves when it is committed. */
  readonly commit: (command: Command) => Promise<unknown>;
  /** How long inputs and detector logics stay forced. */
  readonly forcedMs: number;
  readonly priorities: PriorityRequests;
  readonly codes: SecurityCodes | undefined;
  /** Sets the site's clock. */
  readonly setClock: (ms: number) => void;
  readonly setBandTimeout: (minutes: number) => void;
}

type Carry = (place: Place, values: Arguments, component: Component) => unknown;

const refuse = (reason: string): never => {
  throw new OperatorError(reason);
};

type Given = Omit<Order, 'intersection'>;

const give = ({ commit, view }: Place, order: Given) =>
  commit({ kind: 'order.give', intersection: view.intersection.id, ...order });

/** Cancels an override if it is active. */
const end = async ({ commit, view }: Place, { order, of }: Pick<Given, 'order' | 'of'>) => {
  const isIt = (one: Order) => one.order === order && (of === undefined || one.of === of);
  if (!view.orders().some(isIt)) return;
  const { id: intersection } = view.intersection;
  await commit({ kind: 'order.end', intersection, order, ...(of !== undefined && { of }) });
};

const force = (place: Place, order: 'sensor' | 'input' | 'output', of: string, on: boolean) =>
  give(place, { order, of, on, untilMs: Date.now() + place.forcedMs });

const inputBy = ({ view: { inputs } }: Place, number: number): Input =>
  inputs.find((one) => one.number === number) ??
  refuse(`Unknown input ${number}; available inputs: ${inputs.map((one) => one.number).join(',')}`);

const detectorBy = ({ view: { detectors } }: Place, number: number): DetectorLogic =>
  detectors.find((one) => one.number === number) ?? refuse(`Unknown detector logic ${number}`);

const groupBy = ({ view: { own, intersection } }: Place, number: number): string =>
  intersection.groups.find(({ id }) => own.groups.get(id) === number)?.id ??
  refuse(`Unknown signal group ${number}`);

/** Submits a single priority request for a signal group, like the request of a bus. */
const favour = ({ view, commit }: Place, group: string) => {
  const { id: intersection } = view.intersection;
  const id = `rsmp:${digestOf([intersection, group, view.nowMs()])}`;
  return commit({ kind: 'priority.call', id, intersection, group, forS: ETA_S });
};

const planning = ({ district, view, state }: Place) => ({
  district,
  numbers: view.numbers,
  state: state(),
});

const commitIfAny = ({ commit }: Place, command: Command | undefined) => command && commit(command);

const requestPriority: Carry = async (place, values) => {
  const { requestId: id = '', type, eta, signalGroupId, inputId } = values;
  const { priorities, names, view, commit } = place;
  const nowMs = view.nowMs();
  const known = priorities.find(id);
  if (type !== 'new' && !known) refuse(`Unknown priority request ${id}`);
  if (type === 'cancel') return priorities.end(id, 'completed', nowMs);
  if (type === 'new' && known) refuse(`Priority request ${id} already exists`);
  if (priorities.isFull) refuse('Too many priority requests');
  const component = signalGroupId === undefined ? undefined : names.componentOf(signalGroupId);
  const group =
    known?.group ??
    (component?.kind === 'group' ? groupBy(place, component.number) : undefined) ??
    (inputId === undefined ? undefined : inputBy(place, Number(inputId)).group) ??
    refuse('A priority request must identify the movement by signalGroupId or inputId');
  const etaS = eta === undefined ? ETA_S : Number(eta);
  priorities.add(id, group, { nowMs, etaS });
  const { id: intersection } = view.intersection;
  const call = { id: `rsmp:${digestOf([intersection, id])}`, intersection, group };
  try {
    await commit({ kind: 'priority.call', ...call, forS: etaS + LATE_S });
    priorities.agreed(id);
  } catch (error) {
    priorities.end(id, 'rejected', view.nowMs());
    throw error;
  }
};

export const carriers: Readonly<Record<ServedCommand, Carry>> = {
  M0001: async (place, { status, timeout = '0', intersection = '0' }) => {
    const { own } = place.view;
    if (!['0', '1', `${own.device}`].includes(intersection)) {
      refuse(`Unknown intersection ${intersection}: this site has only one intersection`);
    }
    if (status === 'NormalControl') {
      for (const order of ['flash', 'dark', 'stage'] as const) await end(place, { order });
      return;
    }
    const order = status === 'Dark' ? 'dark' : 'flash';
    const untilMs = Date.now() + Number(timeout) * MINUTE_MS;
    await give(place, { order, ...(timeout !== '0' && { untilMs }) });
  },
  M0002: (place, { status, timeplan }) =>
    commitIfAny(
      place,
      status === 'True'
        ? planByNumber(Number(timeplan), planning(place))
        : leadersChoice(planning(place)),
    ),
  M0003: (_, { status, traficsituation }) => {
    if (status === 'True' && traficsituation !== '1')
      refuse('Only traffic situation 1 is supported');
  },
  // The site closes its connection after it has sent the command response.
  M0004: async (place) => {
    const isOrdered = place.view.orders().some(isLampOrder);
    if (!isOrdered) await give(place, { order: 'flash', untilMs: Date.now() + RESTART_MS });
  },
  M0005: async (place, { status, emergencyroute }) => {
    const { view, commit } = place;
    const { id: intersection } = view.intersection;
    const [group] =
      [...view.own.preemptions].find(([, number]) => number === Number(emergencyroute)) ??
      refuse(`Unknown emergency route ${emergencyroute}`);
    const id = `rsmp:${digestOf([intersection, group])}`;
    if (status === 'True') {
      await commit({ kind: 'preempt.call', id, intersection, group, forS: ROUTE_S });
    } else if (view.preemptions().some((one) => one.id === id)) {
      await commit({ kind: 'preempt.clear', id });
    }
  },
  M0006: (place, { status, input }) => {
    const { of } = inputBy(place, Number(input));
    return status === 'True' ? force(place, 'input', of, true) : end(place, { order: 'input', of });
  },
  M0007: (place, { status }) =>
    status === 'True' ? give(place, { order: 'fixed' }) : end(place, { order: 'fixed' }),
  M0008: (place, { status, mode }, { number }) => {
    const { of } = detectorBy(place, number);
    return status === 'True'
      ? force(place, 'sensor', of, mode === 'True')
      : end(place, { order: 'sensor', of });
  },
  M0010: (place, { status }, { number }) =>
    status === 'True' ? favour(place, groupBy(place, number)) : undefined,
  M0011: (place, { status }, { number }) => {
    const group = groupBy(place, number);
    const { conflicts } = place.view.intersection;
    const [one, other] = conflicts.find((pair) => pair.includes(group)) ?? [group, group];
    return status === 'True' ? favour(place, one === group ? other : one) : undefined;
  },
  M0012: async (place, { status = '' }) => {
    const { set } = readBits(status);
    for (const [group, number] of place.view.own.groups) {
      if (set.includes(number)) await favour(place, group);
    }
  },
  M0013: async (place, { status = '' }) => {
    const { set, unset } = readBits(status);
    for (const { number, of } of place.view.inputs) {
      if (set.includes(number)) await force(place, 'input', of, true);
      else if (unset.includes(number)) await end(place, { order: 'input', of });
    }
  },
  M0014: (place, { plan, status = '' }) => {
    const bands = status.split(',').map((band) => band.split('-').map(Number));
    const { id: intersection } = place.view.intersection;
    const command = changedByNumber(Number(plan), {
      ...planning(place),
      changes: (present, filed) => {
        const here = present.intersections.find(({ id }) => id === intersection)?.splits ?? [];
        const before = filed?.intersections.find(({ id }) => id === intersection)?.splits ?? here;
        const splits = bands.map(([band = 0, byS = Number.NaN]) => {
          const split = here[band - 1];
          if (!split || !(byS >= 0)) return refuse(`Unknown dynamic band ${band}`);
          const filedS = before.find(({ stage }) => stage === split.stage)?.splitS ?? split.splitS;
          return { intersection, stage: split.stage, splitS: filedS + byS };
        });
        return { splits };
      },
    });
    return commitIfAny(place, command);
  },
  M0015: (place, { plan, status }) => {
    const { id: intersection } = place.view.intersection;
    const command = changedByNumber(Number(plan), {
      ...planning(place),
      changes: ({ cycleS }) => ({
        offsets: [{ intersection, offsetS: Number(status) % cycleS }],
      }),
    });
    return commitIfAny(place, command);
  },
  M0016: (place, { status = '' }) => place.commit(weekByOrder(status, planning(place))),
  M0017: (place, { status = '' }) => place.commit(daysByOrder(status, planning(place))),
  M0018: (place, { plan, status }) =>
    commitIfAny(
      place,
      changedByNumber(Number(plan), {
        ...planning(place),
        changes: () => ({ cycleS: Number(status) }),
      }),
    ),
  M0019: (place, { status, input, inputValue }) => {
    const { of } = inputBy(place, Number(input));
    return status === 'True'
      ? force(place, 'input', of, inputValue === 'True')
      : end(place, { order: 'input', of });
  },
  // For M0020, the SXL defines `False` as force and `True` as release.
  M0020: (place, { status, output = '', outputValue }) =>
    status === 'False'
      ? force(place, 'output', output, outputValue === 'True')
      : end(place, { order: 'output', of: output }),
  M0021: async (place, { status = '' }) => {
    const levels = status.split(',').map((one) => /^\s*(\d{1,3})-(\d{1,3})\s*$/.exec(one));
    for (const level of levels) {
      const [, number, value] =
        level ??
        refuse(`Invalid sensitivity "${status}": expected loop number and level, such as 1-50`);
      const { of } = detectorBy(place, Number(number));
      await give(place, { order: 'sensitivity', of, value: Number(value) });
    }
  },
  M0022: requestPriority,
  M0023: ({ setBandTimeout }, { status }) => setBandTimeout(Number(status)),
  M0103: ({ codes }, { status, oldSecurityCode = '', newSecurityCode = '' }) => {
    const level = status === 'Level1' ? 1 : 2;
    if (!codes) return refuse('No security code file is configured');
    const refusal = codes.refusal(level, oldSecurityCode);
    if (refusal !== undefined) refuse(refusal);
    codes.change(level, newSecurityCode);
  },
  M0104: ({ setClock }, { year, month, day, hour, minute, second }) => {
    const parts = [year, month, day, hour, minute, second].map(Number);
    const [y = 0, m = 1, ...rest] = parts;
    setClock(Date.UTC(y, m - 1, ...(rest as [number, number, number, number])));
  },
};
