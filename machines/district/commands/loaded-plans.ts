/**
 * Carries the plans that a cluster has loaded from its files through a merge. No command has set
 * them, so they have no version. Those of the cluster with more loads prevail: a recovered cluster
 * continues the count of its origin, and a new board starts at one. In a tie, the remaining cluster
 * keeps its own, so a first load is never sent.
 */

import { batchSettings } from '../../../protocol/district/log/agreed-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { PlanSet } from '../../../protocol/district/log/plan-settings.ts';
import { memoise } from '../../../protocol/memoise.ts';
import type { RegisterDefinition } from '../registers/register-definition.ts';
import type { Value } from '../registers/register-values.ts';
import { applyLoad, isNextPart, LOAD_PART_BYTES } from './plan-set.ts';

const toValues = memoise(({ settings, digest, loads = 0, intersections }: PlanSet): Value[] => {
  if (digest === undefined || loads < 2) return [];
  return batchSettings(settings, LOAD_PART_BYTES).map((batch, part, all) => {
    const isLast = part === all.length - 1;
    const fields = { digest, loads, part, isLast, settings: batch };
    return {
      id: `plans ${digest} ${part}`,
      command: { kind: 'plans.load', ...fields, ...(isLast && intersections && { intersections }) },
      target: ['planFile', String(part)],
      version: [],
    };
  });
});

export const listLoadedValues = ({ planSet }: State): Value[] => (planSet ? toValues(planSet) : []);

/** True for a load of another cluster that does not prevail over this cluster's. */
export const isSupersededLoad = ({ planSet }: State, command: Command): boolean =>
  command.kind === 'plans.load' && (command.loads ?? 0) <= (planSet?.loads ?? 0);

export const planFileRegister: RegisterDefinition = {
  putInForce: (state, { command }) =>
    command?.kind === 'plans.load' &&
    !isSupersededLoad(state, command) &&
    isNextPart(state, command)
      ? applyLoad(state, command)
      : state,
  retire: null,
};
