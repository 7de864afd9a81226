/**
 * Applies commands to the district's replicated state. The result depends only on the log. Every
 * check made when a command was proposed is repeated here, so an invalid command has no effect on
 * any node.
 */

import type { Emitted, InboundMessage } from '../../../protocol/district/events/event.ts';
import {
  type DecodedCommand,
  decodeCommand,
} from '../../../protocol/district/log/decoded-command.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { createInitialState } from '../../cluster/commands/cluster-commands.ts';
import { isRefusal, memoiseApply, type Refusal } from '../../cluster/state-machine.ts';
import { dropLapsedAdjustments } from '../commands/adjustments.ts';
import type { Transition } from '../commands/command-handler.ts';
import { handlerOf } from '../commands/handler-table.ts';
import { recordInHistory } from '../history/recording.ts';
import { mergeIntoState } from '../merge/outcome/merged-state.ts';
import { recordInRegisters } from './register-writes.ts';

export const initialState = createInitialState<State>;

const runHandler = (state: State, command: DecodedCommand): State | Refusal => {
  if (command.kind === 'merge.record') return mergeIntoState(state, command);
  const handler = handlerOf(command);
  const problems = handler.validate(state, command);
  return problems.length > 0 ? { problems } : handler.apply(state, command);
};

const record = (transition: Transition): State =>
  recordInHistory({ ...transition, after: recordInRegisters(transition) });

/** The `apply` of the district's state machine. */
export const evaluate = memoiseApply<State, Command>((state, command) => {
  const decoded = decodeCommand(command);
  const after = runHandler(state, decoded);
  if (isRefusal(after)) return after;
  return record({ before: state, command, decoded, after: dropLapsedAdjustments(state, after) });
});

/** Returns the state after applying `command`. An invalid command leaves the state unchanged. */
export const apply = (state: State, command: Command): State => {
  const result = evaluate(state, command);
  return isRefusal(result) ? state : result;
};

/**
 * Returns the replicated state after an event on a node's bus. Only `replica.committed` and
 * `replica.restored` change it. The replica attaches the new state to `replica.committed`; if that
 * state is missing, the command is applied here.
 */
export const applyEventToState = (state: State, event: Emitted | InboundMessage): State => {
  if (event.type === 'replica.restored') return event.state;
  if (event.type !== 'replica.committed') return state;
  return event.state ?? apply(state, event.command);
};

/**
 * Returns the reasons why `command` cannot be applied to `state`, or an empty list if it is valid.
 */
export const validateCommand = (state: State, command: Command): readonly string[] => {
  const result = evaluate(state, command);
  return isRefusal(result) ? result.problems : [];
};
