/** Formats the progress and the result of `greenwave contract`. */

import type {
  ContractResult,
  ContractStep,
} from '../../runtime/district/operator/contract-change.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { formatNodeTimes, formatOptionalDuration } from './node-times.ts';

const formatOutcome = ({ outcome, changes, nodes }: ContractResult): string => {
  const notReady = nodes.filter(({ readyMs }) => readyMs === null).map(({ node }) => node);
  switch (outcome) {
    case 'same':
      return 'the district already uses this configuration';
    case 'withdrawn':
      return `withdrawn: ${changes.map(({ text }) => text).join(', ')}`;
    case 'half-way':
      return (
        'the change is pending (not ready: ' +
        `${notReady.join(', ') || 'the leader is still waiting'}). The previous configuration ` +
        'remains in effect. The change completes automatically once all nodes are ready or ' +
        'have left; use --withdraw to roll it back'
      );
    case 'unseen':
      return 'the new configuration is in effect, but not all nodes confirmed it in time';
    case 'changed':
      return 'the new configuration is in effect';
  }
};

export const formatContractResult = (result: ContractResult): string => {
  const { nodes, absent } = result;
  if (nodes.length === 0) return formatOutcome(result);
  const head = ['node', 'ready after', 'in effect after'];
  const rows: TableRow[] = [];
  for (const { node, readyMs, inEffectMs } of nodes) {
    const isAbsent = absent.includes(node);
    rows.push([
      node,
      isAbsent ? 'absent' : formatOptionalDuration(readyMs),
      formatOptionalDuration(inEffectMs),
    ]);
  }
  return [
    `  ready         ${formatNodeTimes(nodes.map(({ readyMs }) => readyMs))}`,
    `  in effect at  ${formatNodeTimes(nodes.map(({ inEffectMs }) => inEffectMs))}`,
    formatTable(head, rows),
    formatOutcome(result),
  ].join('\n');
};

export const formatContractStep = (step: ContractStep): string[] => {
  switch (step.kind) {
    case 'validated':
      return step.changes.map(({ text, when }) => `  ${text}: ${when}`);
    case 'resumed':
      return ['step 1 was already committed; resuming'];
    case 'prepared':
      return [
        `step 1 committed as entry ${step.index} of term ${step.term}, after ${formatDuration(step.ms)}`,
      ];
    case 'switched': {
      const absent = step.absent.length > 0 ? `; absent: ${step.absent.join(', ')}` : '';
      return [
        `step 2 committed after ${formatDuration(step.ms)}: the change is in effect${absent}`,
      ];
    }
  }
};
