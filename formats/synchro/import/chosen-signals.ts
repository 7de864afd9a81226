/** Reduces the tables of a UTDF file to the signals that are to be imported. */
import type { Warning } from '../../import/imported-district.ts';
import { describeOtherDefects, findDefects, omitNodes } from '../utdf/defects.ts';
import {
  listSignals,
  type SignalNodes,
  type SignalSelection,
  selectControllers,
} from '../utdf/signal-selection.ts';
import { SynchroError, type Tables } from '../utdf/tables.ts';

export const chooseSignals = (tables: Tables, selection: SignalSelection): SignalNodes[] =>
  selectControllers(tables, listSignals(tables), selection);

/** A later file may lack a chosen street or signal, which then keeps the first plan's timing. */
export const chooseLaterSignals = (tables: Tables, selection: SignalSelection): SignalNodes[] => {
  try {
    return chooseSignals(tables, selection);
  } catch (error) {
    if (error instanceof SynchroError) return [];
    throw error;
  }
};

/**
 * Removes the other controllers from all plans. Their streets remain, because links may lead
 * through them, unless they have defects.
 */
export const keepSignals = (
  original: Tables,
  chosen: readonly SignalNodes[],
): { readonly tables: Tables; readonly warnings: readonly Warning[] } => {
  const own = new Set(chosen.flatMap(({ id, nodes }) => [id, ...nodes]));
  const keep = (table: Tables['phases']) =>
    new Map([...table].filter(([id]) => chosen.some((signal) => signal.id === id)));
  const reduced: Tables = {
    ...original,
    timeplans: keep(original.timeplans),
    phases: keep(original.phases),
    repeated: original.repeated.filter(({ node }) => own.has(node)),
    withPlan: (id) => keepSignals(original.withPlan(id), chosen).tables,
  };
  const defects = findDefects(reduced).network.filter(({ node }) => !own.has(node));
  return {
    tables: omitNodes(reduced, new Set(defects.map(({ node }) => node))),
    warnings: describeOtherDefects(defects, 'the import'),
  };
};
