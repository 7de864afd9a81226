/** Formats the risks of a control beside those of its baseline, for the terminal. */
import { formatTable } from '../../runtime/io/fitted-table.ts';
import { nameMovement } from '../comparison/movement-losses.ts';
import type { Change, RiskChanges } from '../comparison/risk-changes.ts';
import { RISK_KEYS, RISK_MEASURES } from '../comparison/risk-measures.ts';
import { formatNumber } from '../report/comparison.ts';

const formatRow = (name: string, one: Change, digits: number): string[] => {
  const format = (mean: number, margin: number | undefined) =>
    formatNumber(mean, digits) + (margin === undefined ? '' : ` ± ${formatNumber(margin, digits)}`);
  return [
    name,
    format(one.before, one.beforeMargin),
    format(one.after, one.afterMargin),
    (one.change > 0 ? '+' : '') + format(one.change, one.changeMargin),
  ];
};

/** Returns no line if there is no measure. */
export const formatRiskTable = ({ riskChanges, worstMovement }: Partial<RiskChanges>): string[] => {
  const rows = RISK_KEYS.flatMap((key) => {
    const [{ name, unit, digits }, change] = [RISK_MEASURES[key], riskChanges?.[key]];
    return change ? [formatRow(`${name} (${unit})`, change, digits)] : [];
  });
  if (worstMovement)
    rows.push(formatRow(`largest loss: ${nameMovement(worstMovement)} (s)`, worstMovement, 1));
  const head = ['measure', 'existing', 'Greenwave', 'change'];
  return rows.length > 0 ? [formatTable(head, rows, { align: 'right' })] : [];
};
