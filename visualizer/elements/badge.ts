/**
 * Draws a node's badge on a canvas. The badge contains the node's name, and uses a symbol and a
 * colour to show its role or status: leader, candidate, leaderless, suspended or down.
 */
import { type NodeView, type Role, roleOf } from '../model/district-view.ts';
import type { Vector } from '../model/geometry.ts';
import { font, type Paint } from './paint.ts';
import { measureWidth } from './text-width.ts';

export interface BadgeOptions {
  readonly node: NodeView;
  readonly paint: Paint;
  /** True to draw only the role symbol, when there is no room for the node's name. */
  readonly isSmall: boolean;
  /** True if the node is the leader of the latest term, and not a stale leader. */
  readonly isLeader: boolean;
}

/** The symbol for each role, used in badges and tables. */
export const ROLE_SYMBOLS: Record<Role, string> = {
  leader: '★',
  candidate: '?',
  backup: '',
  leaderless: '…',
  down: '✕',
  stopped: '■',
  retired: '–',
  silent: '·',
  unknown: '·',
};

export const SUSPENDED_SYMBOL = '‖';

export const roleSymbolOf = (node: NodeView): string =>
  node.standing === 'stalled' ? SUSPENDED_SYMBOL : ROLE_SYMBOLS[roleOf(node)];

const formatBadge = ({ node, isSmall }: BadgeOptions): string => {
  const symbol = roleSymbolOf(node);
  return isSmall ? symbol : symbol === '' ? node.node : `${symbol} ${node.node}`;
};

const FONTS = {
  small: { leader: font(10, 700), other: font(10) },
  large: { leader: font(12, 700), other: font(12) },
};

const fontOf = ({ isSmall, isLeader }: BadgeOptions): string =>
  FONTS[isSmall ? 'small' : 'large'][isLeader ? 'leader' : 'other'];

/** Returns the width of a badge in pixels. */
export const measureBadge = (context: CanvasRenderingContext2D, options: BadgeOptions): number =>
  measureWidth(context, fontOf(options), formatBadge(options)) + (options.isSmall ? 6 : 12);

export const drawBadge = (
  context: CanvasRenderingContext2D,
  { x, y }: Vector,
  options: BadgeOptions,
): void => {
  const { node, paint, isSmall, isLeader } = options;
  const text = formatBadge(options);
  const width = measureBadge(context, options);
  const height = isSmall ? 14 : 18;
  const [background, foreground] = pickBadgeColours(node, isLeader, paint);
  context.fillStyle = background;
  context.strokeStyle = foreground;
  context.lineWidth = 1;
  context.beginPath();
  context.roundRect(x, y - height / 2, width, height, height / 2);
  context.fill();
  if (!isLeader) context.stroke();
  context.fillStyle = foreground;
  context.font = fontOf(options);
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  context.fillText(text, x + width / 2, y + 0.5);
};

const pickBadgeColours = (node: NodeView, isLeader: boolean, paint: Paint): [string, string] => {
  if (isLeader) return [paint.accent, paint.accentText];
  const role = roleOf(node);
  if (role === 'down') return [paint.panel, paint.bad];
  if (node.standing === 'stalled' || ['candidate', 'leaderless', 'silent'].includes(role)) {
    return [paint.panel, paint.warn];
  }
  // A stale leader: another node is the leader of a later term.
  if (role === 'leader') return [paint.panel, paint.warn];
  return [paint.panel, paint.text];
};
