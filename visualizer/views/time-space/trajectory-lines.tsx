/**
 * Draws vehicle trajectories in the time-space diagram. Each direction is a single SVG path, which
 * renders quickly.
 */
import type { Polylines } from '../../../simulation/time-space/vehicle-line.ts';

interface Props {
  readonly trajectories: readonly Polylines[];
  readonly x: (ms: number) => number;
  readonly y: (distanceM: number) => number;
}

export const TrajectoryLines = ({ trajectories, x, y }: Props) => (
  <g>
    {trajectories.map((lines, wayIndex) => {
      const points = lines.flatMap((line) =>
        line.map(({ ms, m }, k) => `${k > 0 ? 'L' : 'M'}${x(ms).toFixed(1)} ${y(m).toFixed(1)}`),
      );
      const side = wayIndex === 0 ? 'up' : 'down';
      return (
        <path key={side} class={`driven ${side}`} data-count={lines.length} d={points.join('')} />
      );
    })}
  </g>
);
