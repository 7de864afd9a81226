/**
 * Applies commands to the district's replicated state. The result depends only on the log. Every
 * check made when a command was proposed is repeated here, so an invalid command has no effect on
 * any node.
 */

import type { Emitted, InboundMessage } from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import {
  type DecodedCommand,
  decodeCommand,
} from '../../../protocol/district/log/decoded-command.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { createLruCache } from '../../collections/lru-cache.ts';
import { handlerOf } from '../commands/handler-table.ts';
import { mergeIntoState } from '../merge/outcome/merged-state.ts';
import type { Problems } from '../registers/register-definition.ts';
import { recordInHistory } from './history.ts';
import { recordInRegisters, type Transition } from './register-writes.ts';

/** Maximum number of cached initial states, which the nodes of one process share. */
const INITIAL_STATES_MAX = 16;
const initialStateCache = createLruCache<State>(INITIAL_STATES_MAX);

/**
 * Returns the initial replicated state, before any log entry is applied. Equal voter lists yield
 * the same object, so that simulated nodes can share it.
 */
export const initialState = (voters: readonly Voter[]): State =>
  initialStateCache(JSON.stringify(voters), () => ({ voters: [...voters], members: [] }));

interface Evaluation {
  readonly problems: readonly string[];
  readonly next: State;
}

/**
 * Caches the result of applying a command to a state. Keys are compared by identity, because
 * commands and states are immutable. The cache avoids repeated work: a leader applies a command that
 * it has just validated, and simulated nodes all apply the same commands to the same states.
 *
 * Both keys are weak. A state holds earlier commands in its registers, so an entry that held its
 * state strongly would keep every earlier state alive.
 */
const evaluations = new WeakMap<State, WeakMap<Command, Evaluation>>();

const runHandler = (state: State, command: DecodedCommand): State | Problems => {
  if (command.kind === 'merge.record') return mergeIntoState(state, command);
  const handler = handlerOf(command);
  const problems = handler.validate(state, command);
  return problems.length > 0 ? { problems } : handler.apply(state, command);
};

const record = (transition: Transition): State =>
  recordInHistory(recordInRegisters(transition), transition.command);

const evaluate = (state: State, command: Command): Evaluation => {
  const byCommand = evaluations.get(state) ?? new WeakMap<Command, Evaluation>();
  const cached = byCommand.get(command);
  if (cached) return cached;
  const decoded = decodeCommand(command);
  const after = runHandler(state, decoded);
  const evaluation =
    'problems' in after
      ? { problems: after.problems, next: state }
      : { problems: [], next: record({ before: state, command, decoded, after }) };
  evaluations.set(state, byCommand.set(command, evaluation));
  return evaluation;
};

/** Returns the state after applying `command`. An invalid command leaves the state unchanged. */
export const apply = (state: State, command: Command): State => evaluate(state, command).next;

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
export const validateCommand = (state: State, command: Command): readonly string[] =>
  evaluate(state, command).problems;
