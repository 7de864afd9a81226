/** The replicated state machine of a district, which `machines/cluster/` runs. */

import { isNetworkCall } from '../../protocol/district/log/calls.ts';
import {
  type Command,
  commandSchemas,
  type State,
  stateSchema,
} from '../../protocol/district/log/log-commands.ts';
import type * as cluster from '../cluster/consensus/replica-state.ts';
import type { StateMachine } from '../cluster/state-machine.ts';
import { listAdjustments } from './commands/adjustments.ts';
import { changesPlanSet } from './commands/plan-set.ts';
import { listOrdersInForce, mayChangeOrders } from './orders/missed-orders.ts';
import { expandCommand, refuseProposal } from './proposals/leader-rules.ts';
import { evaluate } from './replicated-state/apply-command.ts';

/** A full history is most of the state, and few operator commands read it. */
export const serialiseState = (state: State, { omitsHistory = false }): string =>
  JSON.stringify(
    omitsHistory ? { ...state, history: undefined, earlierHistory: undefined } : state,
  );

export const districtStateMachine: StateMachine<State, Command> = {
  commands: commandSchemas,
  apply: evaluate,
  refuse: refuseProposal,
  expand: expandCommand,
  stateSchema,
  writeSnapshot: serialiseState,
  // A call runs from when it enters the log, and may be committed much later (`orders/calls.ts`).
  isTimed: isNetworkCall,
  // What these commands put in force follows only from the state, so machines read it as a snapshot.
  isRestoring: (command, before, after) =>
    before.adjustments !== after.adjustments ||
    (command.kind === 'plan.adopt' && listAdjustments(after).length > 0) ||
    (command.kind === 'merge.record'
      ? (command.records ?? command.keeper) !== undefined
      : changesPlanSet(command)),
  describeBacklog: (state, peer, missed) =>
    missed.some(({ command }) => mayChangeOrders(command))
      ? listOrdersInForce(state, peer)
      : undefined,
};

/** The context of a district's replica. */
export interface Replica extends cluster.Replica<State, Command> {
  /** The plans of this node's district file, which count until the district has loaded its plans. */
  readonly planIds?: readonly string[];
  /**
   * Leader only: the last part of a state transfer that it has taken over
   * (`incoming-transfer.ts`).
   */
  readonly transfer?: {
    readonly from: string;
    readonly digest: string;
    readonly part: number;
    readonly term: number;
    readonly at: number;
  };
}
