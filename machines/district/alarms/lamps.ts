/** Raises the alarms about the lamp driver of the node's intersection. */
import { describeOldDriver } from '../../../protocol/cabinet/driver-features.ts';
import { isOutOfService } from '../../../protocol/cabinet/lamp.ts';
import { LATCHED_PREFIX, parseRefusalCode } from '../../../protocol/cabinet/latch-refusal.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { end, isActive } from '../../cluster/alarms/watcher.ts';
import { type NodeView, raise, type Watcher } from './watcher.ts';

interface Lamps {
  readonly isFlashOrdered: boolean;
}

/**
 * A driver that cannot carry out a flash or dark order completes its last sequence, and then shows
 * its fail-safe flash, which a crew must not mistake for the order.
 */
const checkDriver = ({ intersection: about, driverLacksFlash }: NodeView, state: Lamps) =>
  about !== undefined && state.isFlashOrdered && driverLacksFlash()
    ? raise('driverTooOld', { about, cause: 'lacksFlash', reason: describeOldDriver(about) })
    : end('driverTooOld', about);

export const lampsWatcher: Watcher<'lamps', Lamps> = {
  initial: { isFlashOrdered: false },
  on: {
    'lamps.refused': ({ reason: text, code }, { intersection: about }) => {
      // A custom `LampPort` may forward the lamp driver's error message without an error code.
      const hasPrefix = text.startsWith(LATCHED_PREFIX);
      if (!hasPrefix && code !== 'latched') return undefined;
      const reason = hasPrefix ? text.slice(LATCHED_PREFIX.length) : text;
      return { changes: [raise('lampsLatched', { about, cause: 'latched', reason })] };
    },
    'lamps.shown': ({ lamps }, node) =>
      isActive(node, 'lampsLatched') && !Object.values(lamps).every(isOutOfService)
        ? { changes: [end('lampsLatched', node.intersection)] }
        : undefined,
    'lamps.lost': ({ reason, code }, { intersection: about }) => ({
      changes:
        code === undefined
          ? [raise('lampsLost', { about, cause: 'disconnected', reason })]
          : [end('lampsLost', about), raise('lampsMismatched', { about, cause: code, reason })],
    }),
    'lamps.ready': (_, node, state) => ({
      changes: [
        end('lampsMismatched', node.intersection),
        end('lampsLost', node.intersection),
        checkDriver(node, state),
      ],
    }),
    'orders.changed': ({ orders }, node) => {
      const state = { isFlashOrdered: orderedLamps(orders) !== undefined };
      return { state, changes: [checkDriver(node, state)] };
    },
    'fallback.checked': ({ reason }, { intersection: about }) => {
      if (reason === undefined) return { changes: [end('fallbackUnavailable', about)] };
      // A latch has an alarm of its own.
      if (parseRefusalCode(reason) === 'latched') return undefined;
      return { changes: [raise('fallbackUnavailable', { about, cause: 'notAccepted', reason })] };
    },
  },
};
