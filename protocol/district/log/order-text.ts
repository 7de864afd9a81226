/** Formats operator overrides for `greenwave order`, `greenwave status` and the web UI. */
import { formatTimeSpan } from '../../time-span.ts';
import { type Order, targetsOf } from './operator-orders.ts';

/** Maximum number of intersections that the description of a command names. */
const NAMED_TARGETS_MAX = 8;

/** Formats the intersections to which a command applies. */
export const formatTargets = (command: Parameters<typeof targetsOf>[0]): string => {
  const ids = targetsOf(command);
  return ids.length > NAMED_TARGETS_MAX ? `${ids.length} intersections` : ids.join(', ');
};

/** Formats the duration of a timed override as a suffix, such as ` for 2 h`. */
export const formatOrderDuration = ({ forMs }: Pick<Order, 'forMs'>): string =>
  forMs === undefined ? '' : ` for ${formatTimeSpan(forMs)}`;

/** Formats an operator override, such as `flash` or `sensor e1 occupied`. */
export const formatOverride = ({
  order,
  of = '',
  on,
  value = 0,
}: Pick<Order, 'order' | 'of' | 'on' | 'value'>): string => {
  switch (order) {
    case 'flash':
      return 'flash';
    case 'dark':
      return 'dark';
    case 'stage':
      return `stage ${of}`;
    case 'fixed':
      return 'fixed-time control';
    case 'sensor':
      return `sensor ${of} ${on ? 'occupied' : 'empty'}`;
    case 'sensitivity':
      return `sensitivity of ${of} set to ${value}`;
    case 'input':
    case 'output':
      return `${order} ${of} ${on ? 'on' : 'off'}`;
  }
};

/**
 * The name of a flash order in the replicated state, where all releases must write the same text.
 * No message uses it, because the signal groups may flash red.
 */
const STORED_FLASH = 'yellow flash';

/** Formats an operator override for the history and the conflicts of the replicated state. */
export const formatStoredOverride: typeof formatOverride = (override) =>
  override.order === 'flash' ? STORED_FLASH : formatOverride(override);

/** The stored text lists every kind that a command would end, whether or not it was in force. */
const STORED_KINDS = /override ended: (\w+(?:, \w+)*), (\w+)/g;

/** Converts a text of the replicated state for a message. */
export const formatStoredText = (text: string): string =>
  text
    .replaceAll(STORED_FLASH, formatOverride({ order: 'flash' }))
    .replace(STORED_KINDS, 'override ended: any $1 or $2 order');

/** Returns a description of the operator overrides that are cancelled by an `order.end` command. */
export const formatEndedOverride = ({
  order,
  of,
  alsoEnds,
}: {
  order?: Order['order'];
  of?: string;
  alsoEnds?: readonly Order['order'][];
}): string => {
  if (order && alsoEnds) return [order, ...alsoEnds].join(', ');
  if (order === undefined) return 'everything';
  if (order === 'flash' || order === 'fixed') return formatStoredOverride({ order });
  return of === undefined ? order : `${order} ${of}`;
};
