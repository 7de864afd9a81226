/**
 * Gives simulations the code of the real operator commands. The simulation layer cannot import it,
 * because simulations also run in a browser.
 */
import { buildOrderCommand } from '../../runtime/district/operator/order-commands.ts';
import { buildRecoveredStore } from '../../runtime/district/store/new-cluster.ts';
import type { OperatorTools } from '../../simulation/scenarios/operator-tools.ts';
import { createKeyAuthority, createKeys } from './simulated-keys.ts';

export const operatorTools: OperatorTools = {
  createKeys,
  createKeyAuthority,
  buildOrderCommand,
  buildRecoveredStore,
};
