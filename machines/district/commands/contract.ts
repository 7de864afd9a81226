/** Records changes of the cluster configuration (`contract`) in a register, so that they survive a merge. */

import { isSameTiming } from '../../../protocol/cluster/timing-change.ts';
import { clusterHandlers } from '../../cluster/commands/cluster-commands.ts';
import {
  applyPrepare,
  applyWithdraw,
  validatePendingChange,
  validatePrepare,
} from '../../cluster/commands/contract.ts';
import type { RegisterDefinition } from '../registers/register-definition.ts';
import type { CommandHandlers } from './command-handler.ts';

export const contractHandlers: CommandHandlers<
  'contract.prepare' | 'contract.ready' | 'contract.switch' | 'contract.withdraw'
> = {
  'contract.prepare': {
    ...clusterHandlers['contract.prepare'],
    writes: { listTargets: () => [['timing']], contentOf: ({ to }) => to },
  },
  'contract.ready': { ...clusterHandlers['contract.ready'], writes: null },
  'contract.switch': { ...clusterHandlers['contract.switch'], writes: null },
  'contract.withdraw': {
    ...clusterHandlers['contract.withdraw'],
    writes: { listTargets: () => [['timing']], contentOf: () => undefined },
  },
};

export const timingRegister: RegisterDefinition = {
  // Starts the usual change in two phases, from the timing that is in effect here.
  putInForce: (state, { command, timing }) => {
    if (!timing) return state;
    if (command?.kind === 'contract.withdraw')
      return validatePendingChange(state, command.next).length === 0 ? applyWithdraw(state) : state;
    if (command?.kind !== 'contract.prepare') return state;
    const change = { ...command, from: state.contract?.timing ?? timing };
    if (isSameTiming(change.from, change.to)) return state;
    return validatePrepare(state, change).length === 0 ? applyPrepare(state, change) : state;
  },
  retire: null,
};
