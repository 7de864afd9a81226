/** Stores the state of an application's replicated actor, with the receipts for its senders. */

import { EMPTY_LEDGER, RECEIPTS_MAX } from '../../../protocol/cluster/replicated-actor.ts';
import type { CommandHandlers } from './command-handler.ts';

export const actorHandlers: CommandHandlers<'actor.commit'> = {
  'actor.commit': {
    validate: ({ members }) =>
      members.some(({ intersection }) => intersection)
        ? ['a district has no replicated actor']
        : [],
    apply: (state, command) => {
      const before = state.actor ?? { ...EMPTY_LEDGER, text: '' };
      const revision = before.revision + 1;
      const renewed = new Set(command.receipts.map(({ session }) => session));
      const receipts = [
        ...before.receipts.filter(({ session }) => !renewed.has(session)),
        ...command.receipts.map((receipt) => ({ ...receipt, revision })),
      ];
      const actor = {
        revision,
        text: command.text ?? before.text,
        receipts: receipts.slice(-RECEIPTS_MAX),
        horizon: receipts.at(-RECEIPTS_MAX - 1)?.revision ?? before.horizon,
      };
      return { ...state, actor };
    },
    writes: null,
  },
};
