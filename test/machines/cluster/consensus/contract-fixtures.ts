/**
 * Fixtures for tests of changes to the cluster configuration (`contract`): three sets of timing
 * parameters, and the commands that switch between them.
 */
import {
  apply,
  initialState,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import { lan, type Timing } from '../../../../protocol/cluster/timing.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { admitting, voters } from './replica-fixtures.ts';

export const first = lan();
export const second: Timing = { ...lan(), beatMs: 300, leaseMs: 1100 };
export const third: Timing = { ...lan(), beatMs: 280 };

export const prepare = (to = second, from = first): Command => ({
  kind: 'contract.prepare',
  from,
  to,
});
export const ready = (node: string, to = second, store = `s${node}`): Command => ({
  kind: 'contract.ready',
  next: digestOf(to),
  node,
  store,
});
export const switching = (to = second, ...absent: string[]): Command => ({
  kind: 'contract.switch',
  next: digestOf(to),
  absent,
});
export const withdraw = (to = second): Command => ({
  kind: 'contract.withdraw',
  next: digestOf(to),
});
/**
 * Returns the replicated state after admitting nodes a, b and c and applying the given commands.
 */
export const stateWith = (...commands: Command[]): State =>
  [...['a', 'b', 'c'].map((node) => admitting(node)), ...commands].reduce<State>(
    apply,
    initialState(voters),
  );
export const change = (to = second, from = first): Command[] => [
  prepare(to, from),
  ...['a', 'b', 'c'].map((node) => ready(node, to)),
  switching(to),
];
export const problemText = (state: State, command: Command) =>
  validateCommand(state, command).join('; ');
