/** How the leader of ad hoc nodes retires one that leaves: together with its intersection. */
import { districtStateMachine } from '../../../machines/district/state-machine.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { buildRetireCommand } from '../../../protocol/district/log/roster.ts';
import type { RetirementRules } from '../../departure/retirement-requests.ts';

export const AD_HOC_RETIREMENTS: RetirementRules = {
  stateMachine: districtStateMachine,
  retiresDeadVoters: true,
  buildCommand: (state: State, nodes) => {
    const intersections = state.members.flatMap(({ node, intersection }) =>
      intersection && nodes.includes(node) ? intersection.id : [],
    );
    return buildRetireCommand(state, { nodes, intersections });
  },
};
