/**
 * Finds the nodes from which the journal has no current news. A process that hangs keeps its
 * connections open and reports nothing, so only the absence of its lines shows it.
 *
 * Time is that of the journal, so a paused or saved journal silences no node. Only a node whose
 * heartbeats the journal records is expected to write lines. An observer reports the others.
 */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createNodeView, type DistrictView, type NodeView } from './district-view.ts';

/** Interval between two checks of all nodes. */
const CHECK_INTERVAL_MS = 250;

/** Returns `lastLineMs` of a node that has written `line`. */
export const stampLine = (
  { t }: DistrictView,
  { lastLineMs }: NodeView,
  line: JournalLine,
): number | undefined => {
  const isHeartbeat = line.kind === 'said' && /^detector\.(beat|pulse)$/.test(line.type);
  return isHeartbeat || lastLineMs !== undefined ? t : undefined;
};

export const markSilent = ({ nodes }: DistrictView, id: string): void => {
  const node = nodes.get(id);
  const { standing, sent, received, phi } = createNodeView(id, node?.intersection);
  if (!node) return;
  const { forecast: _, ...activity } = node.activity ?? {};
  nodes.set(id, { ...node, standing, sent, received, phi, activity: node.activity && activity });
};

/** Marks and returns the nodes that have just fallen silent. `previousMs` precedes the last line. */
export const markSilentNodes = (district: DistrictView, previousMs: number): NodeView[] => {
  const { t, silenceMs, nodes } = district;
  const isDue = Math.floor(t / CHECK_INTERVAL_MS) > Math.floor(previousMs / CHECK_INTERVAL_MS);
  if (silenceMs === undefined || !isDue) return [];
  const silent: NodeView[] = [];
  // A gap in the whole journal, such as a step of the clock, says nothing about one node.
  const isGap = t - previousMs > silenceMs;
  for (const node of nodes.values()) {
    if (node.standing !== 'up' || node.lastLineMs === undefined) continue;
    if (isGap) nodes.set(node.node, { ...node, lastLineMs: t });
    else if (t - node.lastLineMs > silenceMs) {
      markSilent(district, node.node);
      silent.push(node);
    }
  }
  return silent;
};
