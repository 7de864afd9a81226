/**
 * Tracks which nodes of a shared intersection have loaded its new description.
 * `intersection-change.ts` has the safety argument.
 */

import type { Changeover } from '../../../protocol/district/log/intersection-change.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { CommandHandlers } from './command-handler.ts';

/**
 * Returns the pending changeover of a shared intersection. A node that no longer serves the
 * intersection is not waited for.
 */
export const findChangeover = (state: State, id: string): Changeover | undefined => {
  const changeover = state.changeovers?.find(({ intersection }) => intersection === id);
  const agreed = changeover && descriptionOf(state, id);
  const isPending = agreed && nodesOf(agreed).some((node) => changeover.waiting.includes(node));
  return isPending ? changeover : undefined;
};

/** Returns the reason why no lease may be granted at an intersection, if it is being changed. */
export const validateNoChangeover = (state: State, id: string): string[] =>
  findChangeover(state, id) ? [`${id} is changing over to a new description`] : [];

export const withChangeovers = (state: State, changeovers: Changeover[]): State => {
  const { changeovers: _, ...rest } = state;
  return changeovers.length > 0 ? { ...rest, changeovers } : rest;
};

export const changeoverHandlers: CommandHandlers<'changeover.ready'> = {
  'changeover.ready': {
    // A confirmation of a changeover that has ended or was replaced has no effect.
    validate: () => [],
    apply: (state, { change: id, node }) =>
      withChangeovers(
        state,
        (state.changeovers ?? [])
          .map((one) =>
            one.id === id
              ? { ...one, waiting: one.waiting.filter((other) => other !== node) }
              : one,
          )
          .filter(({ waiting }) => waiting.length > 0),
      ),
    writes: null,
  },
};
