/** Raises the alarms about a cabinet's description, and about a start that shows no green. */
import {
  describeRemedy,
  describeStartupStatus,
  type LossStatus,
  mayHaveLostOrder,
} from '../../../protocol/district/status/startup-status.ts';
import { end } from '../../cluster/alarms/watcher.ts';
import { raise, type Watcher } from './watcher.ts';

const describeLoss = (status: LossStatus, intersection: string): string =>
  `${status}: ${describeStartupStatus(status)}, so it shows no green. To end the wait, ${describeRemedy(status, intersection)}`;

export const descriptionWatcher: Watcher<'description', { readonly loss: LossStatus | null }> = {
  initial: { loss: null },
  on: {
    'description.compared': ({ reason }, { intersection: about }) => ({
      changes: [
        reason === undefined
          ? end('descriptionDiffers', about)
          : raise('descriptionDiffers', { about, cause: 'comparedWithDistrict', reason }),
      ],
    }),
    'startup.changed': ({ status }, { intersection: about }) => {
      if (about === undefined || !mayHaveLostOrder(status))
        return { state: { loss: null }, changes: [end('ordersUnknown', about)] };
      const reason = describeLoss(status, about);
      return {
        state: { loss: status },
        changes: [raise('ordersUnknown', { about, cause: status, reason })],
      };
    },
    'startup.held': (_, { id, intersection: about }, { loss }) => {
      if (about === undefined || loss) return undefined;
      const reason =
        `${id} shows no green until it has compared its file with the district. Check its network ` +
        `and key, or start it without --wait-for-district if ${about} is a new intersection`;
      return { changes: [raise('descriptionUnchecked', { about, cause: 'noAnswer', reason })] };
    },
    'orders.checked': (_, { intersection }) => ({
      changes: [end('descriptionUnchecked', intersection)],
    }),
  },
};
