/** Decides which nested states of a chart can be folded, and which are folded when it opens. */
import { PRINCIPAL_MACHINES } from '../../../actors/district/observability/principal-machines.ts';
import { type Chart, flattenStates } from './chart.ts';
import { canFold } from './graph.ts';

export const listFoldable = ({ root }: Chart): string[] =>
  flattenStates(root)
    .filter(canFold)
    .map(({ path }) => path);

/**
 * The principal machines open folded, so that they fit a small screen. In many other machines the
 * nested states are parallel regions, and folding them would hide every transition.
 */
export const listInitiallyFolded = (chart: Chart): string[] =>
  PRINCIPAL_MACHINES.includes(chart.name) ? listFoldable(chart) : [];
