/** The options that select what the inspector shows. */
import { Option } from 'commander';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { commaSeparatedList } from './list-option.ts';

export const nodesOption = (prefix = ''): Option =>
  new Option('--nodes <ids>', `${prefix}inspect only these nodes, such as n1,n2`).argParser(
    commaSeparatedList(),
  );

export const machinesOption = (prefix = ''): Option =>
  new Option(
    '--machines <names>',
    `${prefix}inspect only these machines, with their events, such as election,lease`,
  ).argParser(commaSeparatedList());

/** Throws for an unknown name. The machines are imported on demand, so that `up` starts faster. */
export const assertMachines = async (names: readonly string[] | undefined): Promise<void> => {
  if (names === undefined) return;
  const { FEED_MACHINES } = await import('../../actors/district/observability/live-feed.ts');
  const known = [...FEED_MACHINES, 'peer'];
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new OperatorError(`--machines: ${unknown} is not one of ${known.join(', ')}`);
};
