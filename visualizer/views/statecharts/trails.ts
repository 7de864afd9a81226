/**
 * Finds the states through which each node passed in a machine's latest burst of transitions. An
 * election is over in milliseconds, so the live chart shows only its result.
 */
import { labelState } from '../../model/role-labels.ts';
import { formatStateValue } from './implementation-names.ts';
import { isCurrentState, type JournalPosition } from './last-step.ts';

/** Transitions this long before the latest one belong to the same burst. */
const BURST_MS = 1_000;
const STATES_MAX = 6;
const LINES_MAX = 20_000;

export interface Trail {
  readonly node: string;
  readonly states: readonly { readonly atMs: number; readonly state: string }[];
}

/** Returns the time of the machine's latest transition on any node. */
const findLatestStepMs = ({ district }: JournalPosition, machine: string): number =>
  Math.max(...[...district.nodes.values()].flatMap(({ steps }) => steps[machine]?.atMs ?? []));

/** Returns the trails in the order in which the nodes made their first transition. */
export const findTrails = (position: JournalPosition, machine: string): Trail[] => {
  const latestMs = findLatestStepMs(position, machine);
  if (!Number.isFinite(latestMs)) return [];
  const recent = new Map<string, Trail['states']>();
  const trails = new Map<string, Trail['states']>();
  // A line that arrives late takes effect after its own time.
  for (const line of position.history.between(
    latestMs - BURST_MS,
    latestMs + BURST_MS,
    LINES_MAX,
  )) {
    if (line.kind !== 'state' || line.machine !== machine || line.t > latestMs) continue;
    const step = { atMs: line.t, state: labelState(machine, formatStateValue(line.value)) };
    const states = [...(recent.get(line.node) ?? []), step].slice(-STATES_MAX);
    recent.set(line.node, states);
    if (isCurrentState(line, position.district)) trails.set(line.node, states);
  }
  return [...recent.keys()].flatMap((node) => {
    const states = trails.get(node);
    return states ? [{ node, states }] : [];
  });
};
