/** Journal lines as text for people. Lines that matter only to programs have none. */
import pc from 'picocolors';
import { commandText } from '../../protocol/cluster/command-text.ts';
import type { Fact } from '../../protocol/cluster/event.ts';
import { orderText } from '../../protocol/cluster/order-text.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';

const orderWithEnd = (order: Order): string => {
  const end = order.untilMs === undefined ? '' : ` until ${timeOfDay(order.untilMs)}`;
  return `${orderText(order)}${end}`;
};

const factText = (event: Fact): string | undefined => {
  switch (event.type) {
    case 'wire.opened':
      return `listens on ${event.host}:${event.port}`;
    case 'membership.joined':
      return `${event.peer} joined`;
    case 'membership.left':
      return pc.yellow(`${event.peer} left: ${event.reason}`);
    case 'detector.suspected':
      return pc.yellow(`suspects ${event.peer}: ${event.reason}`);
    case 'genesis.formed':
      return `belongs to group ${event.group}`;
    case 'membership.outlived':
      return pc.yellow(`others know a later life of it (${event.by}): begins anew above`);
    case 'membership.refused':
      return pc.yellow(`refused ${event.peer}: ${event.reason}`);
    case 'merge.yielded':
      return pc.yellow(`leaves its group for ${event.group}`);
    case 'election.elected':
      return pc.cyan(`${event.leader} leads in term ${event.term}`);
    case 'election.lost':
      return pc.yellow(`lost the leader of term ${event.term}: ${event.reason}`);
    case 'replica.committed':
      return `#${event.index} ${commandText(event.command)}`;
    case 'orders.changed':
      return pc.cyan(
        event.orders.length > 0
          ? `by order: ${event.orders.map(orderWithEnd).join(', ')}`
          : 'no order stands any more',
      );
    case 'phases.changed':
      return pc.green(`stage ${event.stage} for ${event.greenS} s (${event.mode})`);
    case 'phases.doubted':
      return pc.yellow(
        `traffic waits longer than foreseen: runs its own program for ${event.forS / 60} min`,
      );
    case 'contract.changed':
      return event.changes.length > 0
        ? pc.cyan(`runs by the contract that is agreed: ${event.changes.join(', ')}`)
        : undefined;
    case 'lamps.lost':
      return pc.red(`lamp driver lost: ${event.reason}`);
    case 'lamps.refused':
      return pc.red(`lamp driver refused: ${event.reason}`);
    default:
      return undefined;
  }
};

/** Advice for a rejection, where the remedy is not obvious. */
const remedyOf = (code: string | undefined): string =>
  code === 'contractMismatch' ? ' (one of the two needs the district file of the other)' : '';

/** The text of a line, without its time. */
export const textOf = (line: JournalLine): string | undefined => {
  switch (line.kind) {
    case 'fact':
      return factText(line.event);
    case 'refused':
      return pc.red(
        `refused${line.peer === undefined ? '' : ` ${line.peer}`}: ${line.reason}${remedyOf(line.code)}`,
      );
    case 'error':
      return pc.red(line.message);
    case 'alarm':
      // Its beginning and its end are told by other lines.
      if (line.standing !== 'acknowledged') return undefined;
      return pc.cyan(`${line.by} sees to ${line.about ?? line.node} (${line.alarm})`);
    default:
      return undefined;
  }
};

/**
 * The time of day on this host, with its offset to UTC as in RFC 3339: `20:03:21.120+02:00`, or
 * `18:03:21.120Z` on a host that is set to UTC. The offset is on every line, because lines are read
 * alone, and because an hour comes twice when daylight saving time ends.
 */
export const timeOfDay = (t: number, offsetM = -new Date(t).getTimezoneOffset()): string => {
  const time = new Date(t + offsetM * 60_000).toISOString().slice(11, 23);
  if (offsetM === 0) return `${time}Z`;
  const parts = [Math.floor(Math.abs(offsetM) / 60), Math.abs(offsetM) % 60];
  const offset = parts.map((part) => String(part).padStart(2, '0')).join(':');
  return `${time}${offsetM < 0 ? '-' : '+'}${offset}`;
};
