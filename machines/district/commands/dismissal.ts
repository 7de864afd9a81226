/**
 * A leader of release 0.1.0 or 0.2.0 removes a node from the roster when it stops, with a
 * `district.dismiss` that has no `retire`. `short-absence.ts` keeps the plan meanwhile.
 */
import type { State } from '../../../protocol/cluster/log-commands.ts';
import { unregister, withMembers } from './roster.ts';

export const validateDismissal = ({ members }: State, node: string): string[] =>
  members.some((member) => member.node === node) ? [] : [`${node} is not a member`];

/** Overrides stay, because crews may still be working in the intersection. */
export const applyDismissal = (state: State, node: string): State =>
  withMembers(
    unregister(state, { node }),
    state.members.filter((member) => member.node !== node),
  );
