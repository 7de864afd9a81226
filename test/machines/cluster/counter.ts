/** The state machine with which `machines/cluster/README.md` explains the interface. */
import { applyClusterCommand } from '../../../machines/cluster/commands/cluster-commands.ts';
import type { StateMachine } from '../../../machines/cluster/state-machine.ts';
import {
  type CommandOf,
  clusterCommands,
  stateFields,
} from '../../../protocol/cluster/log-commands.ts';
import { type Static, Type } from '../../../protocol/schema.ts';

const commands = { ...clusterCommands, 'counter.add': Type.Object({ amount: Type.Integer() }) };
const stateSchema = Type.Object({ ...stateFields, count: Type.Optional(Type.Integer()) });

export const counter: StateMachine<Static<typeof stateSchema>, CommandOf<typeof commands>> = {
  commands,
  stateSchema,
  apply: (state, command) => {
    if (command.kind !== 'counter.add') return applyClusterCommand(state, command);
    const count = (state.count ?? 0) + command.amount;
    return count < 0 ? { problems: ['the counter cannot be negative'] } : { ...state, count };
  },
  refuse: (command) =>
    command.kind === 'counter.add' && command.amount > 100
      ? { problems: ['add at most 100 at a time'] }
      : undefined,
};
