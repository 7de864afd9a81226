/** Text alternative of the sequence diagram for screen readers, newest message first. */
import { formatMessageType } from '../../../protocol/cluster/raft-names.ts';
import type { Exchange } from './exchange.ts';
import { summarise } from './label.ts';

interface Props {
  readonly exchanges: readonly Exchange[];
  readonly leader: string | undefined;
}

export const MessageText = ({ exchanges, leader }: Props) => (
  <ul class="unseen" aria-label="Messages">
    {exchanges.toReversed().map((exchange) => (
      <li key={exchange.key} data-exchange={exchange.key} data-type={exchange.type}>
        {describeExchange(exchange, leader)}
      </li>
    ))}
  </ul>
);

const describeExchange = (exchange: Exchange, leader: string | undefined): string => {
  const { type, from, to, deliveries, repeated, missed, isOver } = exchange;
  const joinNames = (arrivals: readonly { node: string }[]) =>
    arrivals.map(({ node }) => node).join(' ');
  return [
    `${formatMessageType(type)} from ${from}${from === leader ? ' (the leader)' : ''} to ${to}`,
    deliveries.length > 0 ? `received by ${joinNames(deliveries)}` : 'not received by any node',
    ...(repeated.length > 0 ? [`received twice by ${joinNames(repeated)}`] : []),
    ...(missed.length > 0
      ? [`${isOver ? 'not received by' : 'in transit to'} ${missed.join(' ')}`]
      : []),
    ...[summarise(exchange)].filter(Boolean),
  ].join('; ');
};
