/**
 * Raises an alarm when signals are out of service although nobody has ordered it. Many safety rules
 * withhold a green, so this watches their common result instead of each rule.
 */

import { isFlashing, isOutOfService } from '../../../protocol/cabinet/lamp.ts';
import type { AlarmKind } from '../../../protocol/district/alarm-table.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { end, isActive, type Step } from '../../cluster/alarms/watcher.ts';
import { type NodeView, raise, type Watcher } from './watcher.ts';

/**
 * After joining, a shared intersection flashes for `rightHorizonMs`. The alarm waits this much
 * longer.
 */
const MARGIN_MS = 15_000;
/** An alarm that explains the flash can begin or end at any time, so the check is repeated. */
const CHECK_INTERVAL_MS = 1_000;

const EXPLANATIONS: readonly AlarmKind[] = [
  'controllerLost',
  'descriptionDiffers',
  'descriptionUnchecked',
  'driverTooOld',
  'lampsLatched',
  'lampsLost',
  'lampsMismatched',
  'nodeRetired',
  'ordersUnknown',
  'steeringSuspended',
];
/** Only a shared intersection needs a leader for its greens. */
const SHARED_EXPLANATIONS: readonly AlarmKind[] = [
  ...EXPLANATIONS,
  'commitsStalled',
  'leaderless',
  'leaderUnreachable',
];

interface Flashing {
  /** What the node's signals show if they are all out of service. */
  readonly shown: 'flash' | 'dark' | null;
  readonly ordered: ReturnType<typeof orderedLamps>;
  /** True while an NTCIP controller runs its own program, which may include a flash. */
  readonly isMonitoring: boolean;
  /** Since when neither an order nor an alarm has explained the flash. */
  readonly sinceMs: number | null;
  /** The error of the last estimate of the cluster time. */
  readonly clockErrorMs: number;
}

const raiseFlashing = (
  { id, intersection: about, timing, sharedGroups }: NodeView,
  state: Flashing,
) =>
  sharedGroups && state.clockErrorMs > timing.clockBoundMsMax
    ? raise('lampsFlashing', {
        about,
        cause: 'clockError',
        reason: `${id} gets no green, because its link to the leader is too slow to synchronise its clock. Repair that link, or raise clockBoundMsMax above half the round trip`,
      })
    : raise('lampsFlashing', {
        about,
        cause: 'unexplained',
        reason: `the signals of ${id} flash or are dark, although nobody has ordered it. Read the logs of that node and its lamp driver`,
      });

const check = (node: NodeView, state: Flashing, at: number): Step<Flashing, 'lampsFlashing'> => {
  const ended = [end('lampsFlashing', node.intersection)];
  // A crew that has ordered dark signals does not expect them to flash.
  const isOrdered = state.ordered === 'amber' || state.ordered === state.shown;
  if (state.shown === null || isOrdered || state.isMonitoring)
    return { state: { ...state, sinceMs: null }, changes: ended, timeoutMs: null };
  const explanations = node.sharedGroups ? SHARED_EXPLANATIONS : EXPLANATIONS;
  const isExplained = explanations.some((kind) => isActive(node, kind));
  const sinceMs = isExplained ? null : (state.sinceMs ?? at);
  const isDue = sinceMs !== null && at - sinceMs >= node.timing.rightHorizonMs + MARGIN_MS;
  // A passing alarm, such as a lost leader, does not end one that is already active.
  const changes = isDue ? [raiseFlashing(node, state)] : [];
  return { state: { ...state, sinceMs }, changes, timeoutMs: CHECK_INTERVAL_MS };
};

export const flashingWatcher: Watcher<'flashing', Flashing> = {
  initial: {
    shown: null,
    ordered: undefined,
    isMonitoring: false,
    sinceMs: null,
    clockErrorMs: 0,
  },
  on: {
    'lamps.shown': ({ lamps, at }, node, state) => {
      const own = node.sharedGroups?.map((group) => lamps[group]) ?? Object.values(lamps);
      const isOut = own.length > 0 && own.every(isOutOfService);
      const out = own.some(isFlashing) ? 'flash' : 'dark';
      const shown = isOut ? out : null;
      return shown === state.shown ? undefined : check(node, { ...state, shown }, at);
    },
    'lamps.lost': ({ at }, node, state) => check(node, { ...state, shown: null }, at),
    'orders.changed': ({ orders, at }, node, state) =>
      check(node, { ...state, ordered: orderedLamps(orders) }, at),
    'mode.changed': ({ mode, at }, node, state) =>
      check(node, { ...state, isMonitoring: mode === 'monitoring' }, at),
    'timekeeper.synced': ({ boundMs }, _, state) => ({
      state: { ...state, clockErrorMs: boundMs },
    }),
    timeout: ({ at }, node, state) => check(node, state, at),
  },
};
