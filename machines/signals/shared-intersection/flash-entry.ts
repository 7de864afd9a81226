/**
 * Chooses when the cabinets of a shared intersection start to end their greens for a flash or dark
 * override. Each lamp driver completes only its own minimum greens, so a permissive turn could end
 * during the minimum green of oncoming traffic at another cabinet (a yellow trap). All nodes
 * therefore wait until that minimum has passed, which each computes from the same leases.
 */
import { rightOf } from '../../district/commands/right-of-way.ts';
import { flashingMs, MIN_LEAD_TIME_MS, oncomingOf, redAmberMs, tailMs } from './grant.ts';
import { type LeaseholderView, toLocalSpan } from './granted-greens.ts';

/** Greens that end within this time of each other end together. */
const TOLERANCE_MS = 50;

/** Returns the current and imminent greens, with their ends if the override began now. */
const listCurrentGreens = (view: LeaseholderView, nowMs: number) => {
  const { state, intersection } = view;
  return (rightOf(state, intersection.id)?.intervals ?? []).flatMap((lease) => {
    const group = intersection.groups.find(({ id }) => id === lease.group);
    const span = lease.byOrder ? null : toLocalSpan(view, lease);
    if (!group || !span || span.fromMs > nowMs + MIN_LEAD_TIME_MS) return [];
    const leasedEndMs = span.untilMs - tailMs(group);
    if (leasedEndMs <= nowMs) return [];
    const minEndMs = span.fromMs + redAmberMs(group) + group.minGreenS * 1000;
    const endMs = Math.min(leasedEndMs, Math.max(minEndMs, nowMs + flashingMs(group)));
    return [{ group, permissive: span.permissive, endMs, leasedEndMs }];
  });
};

/** Returns the time at which to check again, or undefined if the greens may end now. */
export const findFlashPostponementMs = (
  view: LeaseholderView,
  nowMs: number,
): number | undefined => {
  const greens = listCurrentGreens(view, nowMs);
  const { nodes = {} } = view.intersection;
  // A driver may hold a green until all vehicle greens of its cabinet can end together.
  const vehicles = greens.filter(({ group }) => group.kind !== 'pedestrian');
  const lastEndMs = Math.max(...vehicles.map(({ endMs }) => endMs));
  const pairs = greens.flatMap((turn) => {
    const ids = oncomingOf(view.intersection, { ...turn, group: turn.group.id });
    return greens
      .filter(({ group }) => ids.includes(group.id))
      .map((oncoming) => ({ turn, oncoming }));
  });
  const safeTimesMs = pairs.flatMap(({ turn, oncoming }) => {
    if (nodes[turn.group.id] === nodes[oncoming.group.id]) return [];
    const oncomingEndMs = Math.min(oncoming.leasedEndMs, lastEndMs);
    if (oncomingEndMs <= turn.endMs + TOLERANCE_MS) return [];
    const safeMs = oncomingEndMs - flashingMs(turn.group);
    return safeMs > nowMs ? [safeMs] : [];
  });
  return safeTimesMs.length > 0 ? Math.max(...safeTimesMs) : undefined;
};
