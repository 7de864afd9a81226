/** The options that select what the inspector shows. */
import { Option } from 'commander';
import { FEED_MACHINES } from '../../actors/observability/live-feed.ts';
import { commaSeparatedList } from './list-option.ts';

export const nodesOption = (prefix = ''): Option =>
  new Option('--nodes <ids>', `${prefix}inspect only these nodes, such as n1,n2`).argParser(
    commaSeparatedList(),
  );

export const machinesOption = (prefix = ''): Option =>
  new Option(
    '--machines <names>',
    `${prefix}inspect only these machines, with their events, such as election,lease`,
  ).argParser(commaSeparatedList(FEED_MACHINES));
