/**
 * Names the obstacles for a command that is done once it is committed, such as the end of a call. The
 * survey begins after the commit, so it never delays sending, and it never changes the outcome.
 */
import type { Obstacle } from '../../../protocol/district/status/obstacle.ts';
import type { Dispatch } from './command-runner.ts';
import { type DistrictSession, LATE_REPORT_MS_MAX } from './district-session.ts';

/** Covers the time after which a node counts as silent. */
const SURVEY_MS = 4_500;
const TARGET_PREFIX = 'obstacles at ';

interface Survey {
  readonly intersections: readonly string[];
  /** By default, every obstacle counts, except a start-up that passes by itself. */
  readonly find?: (id: string) => Obstacle | undefined;
  /** True while the reports of an intersection predate the command. */
  readonly isOutdated?: (id: string) => boolean;
}

/** Returns a dispatch that also waits for the report, or the obstacle, of each intersection. */
export const withObstacleSurvey = <R>(
  session: DistrictSession,
  dispatch: Dispatch<R>,
  { intersections, find, isOutdated }: Survey,
): Dispatch<R> => ({
  ...dispatch,
  targets: [...(dispatch.targets ?? []), ...new Set(intersections.map((id) => TARGET_PREFIX + id))],
  limitMs: Math.max(dispatch.limitMs ?? 0, 2 * SURVEY_MS + LATE_REPORT_MS_MAX),
  observe: (target, elapsedMs) => {
    if (!target.startsWith(TARGET_PREFIX))
      return dispatch.observe?.(target, elapsedMs) ?? { status: 'done' };
    const id = target.slice(TARGET_PREFIX.length);
    const obstacle = find ? find(id) : session.findObstacle(id, { ignores: ['startUp'] });
    const hasReports = session.nodesAt(id).every((node) => session.reports.byNode.has(node));
    const isKnown = obstacle !== undefined || (hasReports && !isOutdated?.(id));
    const limitMs =
      SURVEY_MS + (session.awaitsReport(session.nodesAt(id)) ? LATE_REPORT_MS_MAX : 0);
    return { status: isKnown || elapsedMs >= limitMs ? 'done' : 'waiting', obstacle };
  },
});
