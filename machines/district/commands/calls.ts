/** Starts and ends preemptions. A priority call is validated like one, but leaves nothing in the state. */

import { omit } from '../../../protocol/collections.ts';
import type { Decoded } from '../../../protocol/district/log/decoded-command.ts';
import {
  PREEMPTIONS_MAX,
  type Preemption,
  type State,
} from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import type { RegisterDefinition } from '../registers/register-definition.ts';
import { type CommandHandlers, validateIntersection } from './command-handler.ts';

/** An empty list is omitted, so that the result equals a state that never had preemptions. */
const withPreemptions = (
  { preemptions: _, ...state }: State,
  active: readonly Preemption[],
): State => (active.length > 0 ? { ...state, preemptions: active.slice(-PREEMPTIONS_MAX) } : state);

const preemptionsWithout = ({ preemptions = [] }: State, call: string) =>
  preemptions.filter(({ id }) => id !== call);

const toPreemption = (command: Decoded<'preempt.call'>): Preemption =>
  omit(command, ['kind', 'by', 'requestId']);

const validateCall = (
  state: State,
  { intersection, group }: Pick<Preemption, 'intersection' | 'group'>,
): string[] => {
  const groups = descriptionOf(state, intersection)?.groups.map(({ id }) => id);
  if (!groups) return validateIntersection(state, { intersection });
  return groups.includes(group)
    ? []
    : [`unknown signal group ${group} at ${intersection}; valid groups: ${groups.join(', ')}`];
};

const applyCall = (state: State, call: Preemption): State => {
  const { preemptions = [] } = state;
  // A cabinet renews its preemption while the input is active. A renewed call keeps its position in
  // the queue.
  const isRenewed = call.isLocal && preemptions.some(({ id }) => id === call.id);
  const active = isRenewed
    ? preemptions.map((existing) => (existing.id === call.id ? call : existing))
    : [...preemptionsWithout(state, call.id), call];
  return withPreemptions(state, active);
};

export const callHandlers: CommandHandlers<
  'preempt.call' | 'preempt.end' | 'priority.request' | 'priority.checkOut'
> = {
  'preempt.call': {
    validate: validateCall,
    apply: (state, command) => applyCall(state, toPreemption(command)),
    writes: {
      listTargets: ({ id, isLocal }) => (isLocal ? [] : [['preemption', id]]),
      contentOf: ({ intersection, group }) => [intersection, group],
    },
  },
  'preempt.end': {
    validate: ({ preemptions }, { id }) =>
      preemptions?.some((call) => call.id === id) ? [] : [`no active preemption with id ${id}`],
    apply: (state, { id }) => withPreemptions(state, preemptionsWithout(state, id)),
    writes: null,
  },
  'priority.request': { validate: validateCall, apply: (state) => state, writes: null },
  'priority.checkOut': { validate: validateCall, apply: (state) => state, writes: null },
};

export const preemptionRegister: RegisterDefinition = {
  putInForce: (state, { target: [, id = ''], command }) => {
    const others = preemptionsWithout(state, id);
    const isValid = command?.kind === 'preempt.call' && validateCall(state, command).length === 0;
    return withPreemptions(state, isValid ? [...others, toPreemption(command)] : others);
  },
  retire: (state, served) =>
    withPreemptions(
      state,
      state.preemptions?.filter(({ intersection }) => served.has(intersection)) ?? [],
    ),
  listEnded: ({ preemptions = [] }, after) =>
    preemptions
      .filter(({ id, isLocal }) => !isLocal && !after.preemptions?.some((call) => call.id === id))
      .map(({ id }) => ['preemption', id]),
};
