/** Formats the calls and the obstacles for `greenwave status` and the list of orders. */
import { type CallStatus, formatCall } from '../../protocol/district/log/calls.ts';
import { formatObstacle, type Obstacle } from '../../protocol/district/status/obstacle.ts';

/** A partition of a large district has an obstacle at every intersection beyond it. */
const OBSTACLES_MAX = 12;

export const formatCalls = (calls: readonly CallStatus[]): string[] =>
  calls.length === 0
    ? []
    : ['\nCalls', ...calls.map((call) => `${call.intersection}: ${formatCall(call)}`)];

export const formatObstacles = (
  obstacles: readonly Obstacle[],
  format = formatObstacle,
): string[] => {
  if (obstacles.length === 0) return [];
  const omitted = obstacles.length - OBSTACLES_MAX;
  return [
    '\nObstacles to commands',
    ...obstacles.slice(0, OBSTACLES_MAX).map(format),
    ...(omitted > 0 ? [`and ${omitted} more, which --json lists`] : []),
  ];
};
