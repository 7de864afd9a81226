/** Formats operator overrides for `greenwave order`, `greenwave status` and the web UI. */
import type { Order } from './orders.ts';

/** Formats an operator override, such as `yellow flash` or `sensor e1 occupied`. */
export const formatOverride = ({
  order,
  of = '',
  on,
  value = 0,
}: Pick<Order, 'order' | 'of' | 'on' | 'value'>): string => {
  switch (order) {
    case 'flash':
      return 'yellow flash';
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

/** Returns a description of the operator overrides that are cancelled by an `order.end` command. */
export const formatEndedOverride = ({
  order,
  of,
}: {
  order?: Order['order'];
  of?: string;
}): string => {
  if (order === undefined) return 'everything';
  if (order === 'flash' || order === 'fixed') return formatOverride({ order });
  return of === undefined ? order : `${order} ${of}`;
};
