/** The time axis of the sequence diagram. It stays in view while the diagram scrolls sideways. */
import { formatTimestamp } from '../../view-model/format.ts';
import { TIME_COLUMN_PX } from './columns.ts';
import type { Rows } from './rows.ts';
import { IDLE_MS_MIN } from './sequence.tsx';

const LABEL_X = TIME_COLUMN_PX - 8;

/** Labels each row with its timestamp, and each long idle period with its duration. */
export const TimeColumn = ({ rows: { instants, height } }: { rows: Rows }) => (
  <svg class="time-column" width={TIME_COLUMN_PX} height={height} aria-hidden="true">
    {instants.map(({ y, atMs }, k) => {
      const idleMs = atMs - (instants[k - 1]?.atMs ?? atMs);
      return (
        <g key={atMs}>
          <text x={LABEL_X} y={y + 4}>
            {formatTimestamp(atMs)}
          </text>
          {idleMs >= IDLE_MS_MIN && (
            <text class="passed" x={LABEL_X} y={y - 18}>
              + {(idleMs / 1000).toFixed(1)} s
            </text>
          )}
        </g>
      );
    })}
  </svg>
);
