/** Determines which nodes are in each state of a chart, and how their names fit beside the state's. */
import type { DistrictView } from '../../model/district-view.ts';
import { compareIds } from '../../model/wording.ts';
import { listActiveStates } from './activity.ts';
import type { ChartState } from './chart.ts';
import { estimateTextSize } from './text-size.ts';

/** The nodes in each state, by path. */
export type Occupancy = ReadonlyMap<string, readonly string[]>;

export interface Token {
  /** Undefined for the token that counts the remaining nodes. */
  readonly node?: string;
  readonly text: string;
  readonly width: number;
}

export const TOKEN_GAP_PX = 3;
const TOKEN_PAD_PX = 3;
const NAME_CHARS_MAX = 10;

/** A stopped or silent node is in no known state, whatever it reported last. */
export const findOccupancy = ({ nodes }: DistrictView, machine: string): Occupancy => {
  const occupancy = new Map<string, string[]>();
  for (const { node, machines, standing } of nodes.values()) {
    if (standing === 'down' || standing === 'unknown') continue;
    for (const path of listActiveStates(machines[machine])) {
      occupancy.getOrInsert(path, []).push(node);
    }
  }
  return occupancy;
};

/**
 * Returns the nodes that are in a state, but in none of its children. A parent state has such nodes
 * only if it has no children in their release.
 */
export const listOccupants = (occupancy: Occupancy, { path, states }: ChartState): string[] =>
  (occupancy.get(path) ?? []).filter(
    (node) => !states.some((child) => occupancy.get(child.path)?.includes(node)),
  );

const toToken = (text: string): Token => ({
  text,
  width: estimateTextSize([text]).width + 2 * TOKEN_PAD_PX,
});

/** Long ids usually share their beginning, so the end is kept. */
const shorten = (node: string): string =>
  node.length > NAME_CHARS_MAX ? `…${node.slice(1 - NAME_CHARS_MAX)}` : node;

/** Returns tokens for as many nodes as fit, and one that counts the rest. The selected node stays. */
export const fitTokens = (nodes: readonly string[], selected: string, widthPx: number): Token[] => {
  const ranked = nodes.toSorted((a, b) => Number(b === selected) - Number(a === selected));
  const listTokens = (count: number): Token[] => {
    const shown = ranked.slice(0, count).sort(compareIds);
    const named = shown.map((node) => ({ node, ...toToken(shorten(node)) }));
    return count < nodes.length ? [...named, toToken(`+${nodes.length - count}`)] : named;
  };
  const fits = (count: number) =>
    listTokens(count).reduce((sum, { width }) => sum + width + TOKEN_GAP_PX, 0) <= widthPx;
  if (fits(nodes.length)) return listTokens(nodes.length);
  let count = 0;
  while (count < nodes.length && fits(count + 1)) count += 1;
  return listTokens(count);
};
