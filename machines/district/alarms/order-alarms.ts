/** Raises the alarms about orders and preemptions whose remaining time is unknown. */
import { formatOverride } from '../../../protocol/district/log/order-text.ts';
import { end } from '../../cluster/alarms/watcher.ts';
import { raise, type Watcher } from './watcher.ts';

export const ordersWatcher: Watcher<'orders'> = {
  initial: null,
  on: {
    'calls.dropped': ({ intersection, group }) => {
      const reason = `no node knew how long ago ${group} was called; call again if it is still needed`;
      return {
        changes: [raise('callDropped', { about: intersection, cause: 'ageUnknown', reason })],
      };
    },
    'orders.doubted': ({ orders }, { intersection: about }) => {
      if (orders.length === 0) return { changes: [end('orderExpiryInDoubt', about)] };
      const names = orders.map(formatOverride).join(', ');
      const reason = `the clock disagrees with the time counted for ${names}; check the clock, then end or renew the order`;
      return { changes: [raise('orderExpiryInDoubt', { about, cause: 'clockDisagrees', reason })] };
    },
  },
};
