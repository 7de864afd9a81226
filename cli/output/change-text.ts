/** Formats the output of `greenwave change`. */
import { planNameOf } from '../../machines/district/commands/plan-ids.ts';
import { formatSeconds } from '../../protocol/time-span.ts';
import type {
  ChangeProposal,
  ChangeResult,
} from '../../runtime/district/operator/intersection-change.ts';
import { pluralise } from '../../runtime/pluralise.ts';

export const formatChangeProposal = (proposal: ChangeProposal): string => {
  const { intersection, differences, confirmation, changesWiring, replacedPlan } = proposal;
  if (differences.length === 0)
    return `the district already has this description of ${intersection}`;
  return [
    `${intersection} has ${pluralise(differences.length, 'difference')} from the district’s description:`,
    ...differences.map(({ effect, text }) => `${effect === 'relaxing' ? '!' : ' '} ${text}`),
    ...(confirmation === undefined
      ? []
      : [`the lines marked ! remove a rule or shorten a time, and need --confirm ${confirmation}`]),
    ...(changesWiring
      ? ['signal groups or their wiring change, which needs a flash or dark order']
      : [
          `to change over, ${intersection} ends its greens and then shows all-red for at least ${formatSeconds(proposal.allRedS)}`,
        ]),
    ...(replacedPlan === undefined
      ? []
      : [
          `the active plan ${planNameOf({ id: replacedPlan })} no longer fits; the leader will select or compute another, unless an operator has set it`,
        ]),
  ].join('\n');
};

export const formatChangeResult = (id: string, { outcome, waiting }: ChangeResult): string =>
  [
    outcome === 'done' ? `done: every cabinet of ${id} runs this description` : 'pending:',
    ...waiting.map((reason) => `  ${reason}`),
  ].join('\n');
