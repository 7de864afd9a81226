/** Formats the progress and the result of `greenwave contract`. */

import Table from 'cli-table3';
import { duration } from '../../runtime/durations.ts';
import type { ContractResult, ContractStep } from '../../runtime/operator/contract-change.ts';
import { nodeTimesText, optionalDuration } from './node-times.ts';

const outcomeText = ({ outcome, changes, nodes }: ContractResult): string => {
  const late = nodes.filter(({ readyMs }) => readyMs === null).map(({ node }) => node);
  switch (outcome) {
    case 'same':
      return 'the district runs by this contract already';
    case 'withdrawn':
      return `taken back: ${changes.map(({ text }) => text).join(', ')}`;
    case 'half-way':
      return `the change is half-way, because not all are ready: ${late.join(', ') || 'the leader waits'}. The former contract is in force. It goes on by itself when they are, or when they are gone; --withdraw takes it back`;
    case 'unseen':
      return 'the new contract is in force, but not all nodes were seen under it in time';
    case 'changed':
      return 'the new contract is in force';
  }
};

export const contractText = (result: ContractResult): string => {
  const { nodes, absent } = result;
  if (nodes.length === 0) return outcomeText(result);
  const table = new Table({
    head: ['node', 'ready after', 'in effect after'],
    style: { head: [], border: [] },
  });
  for (const { node, readyMs, inEffectMs } of nodes) {
    const isAbsent = absent.includes(node);
    table.push([
      node,
      isAbsent ? 'absent' : optionalDuration(readyMs),
      optionalDuration(inEffectMs),
    ]);
  }
  return [
    `  ready         ${nodeTimesText(nodes.map(({ readyMs }) => readyMs))}`,
    `  in effect at  ${nodeTimesText(nodes.map(({ inEffectMs }) => inEffectMs))}`,
    String(table),
    outcomeText(result),
  ].join('\n');
};

export const stepLines = (step: ContractStep): string[] => {
  switch (step.kind) {
    case 'validated':
      return step.changes.map(({ text, when }) => `  ${text}: ${when}`);
    case 'resumed':
      return ['step 1 was agreed on before: going on'];
    case 'prepared':
      return [
        `step 1 is agreed as entry ${step.index} of term ${step.term}, after ${duration(step.ms)}`,
      ];
    case 'switched': {
      const absent = step.absent.length > 0 ? `; absent: ${step.absent.join(', ')}` : '';
      return [`step 2 is agreed after ${duration(step.ms)}: it is in force${absent}`];
    }
  }
};
