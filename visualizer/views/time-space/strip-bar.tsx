/**
 * Draws signal states over time as horizontal bars. Each lamp state has its own shape as well as
 * its colour: a solid bar is green, a hollow bar is permissive green, a hatched bar is amber, a
 * thin line is red, and a dashed line is flashing. The thin bar alongside shows the planned green.
 */

import { isGreen, type Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { LampInterval } from '../../../simulation/traffic/lamp-strip.ts';

/** Thickness of the bars for the actual lamp state and for the planned green. */
export const ACTUAL_BAR_PX = 8;
export const PLANNED_BAR_PX = 3;

interface Props {
  readonly shown: readonly LampInterval[];
  readonly planned: readonly LampInterval[];
  /** Converts a time to an x coordinate in pixels. */
  readonly x: (ms: number) => number;
  /**
   * The y coordinate of the boundary between two adjacent bars, one showing the actual lamp state
   * and one showing the planned green. If `isUp` is true, the planned green is the upper bar.
   */
  readonly y: number;
  readonly isUp: boolean;
}

export const StripBar = ({ shown, planned, x, y, isUp }: Props) => {
  const shownY = isUp ? y : y - ACTUAL_BAR_PX;
  const plannedY = isUp ? y - PLANNED_BAR_PX - 1 : y + 1;
  return (
    <g class="strip">
      {shown.map((interval) => (
        <LampBar key={interval.fromMs} x={x} y={shownY} {...interval} />
      ))}
      {planned
        .filter(({ lamp }) => isGreen(lamp))
        .map(({ fromMs, toMs }) => (
          <rect
            key={fromMs}
            class="planned"
            x={x(fromMs)}
            y={plannedY}
            width={x(toMs) - x(fromMs)}
            height={PLANNED_BAR_PX}
          />
        ))}
    </g>
  );
};

const LampBar = ({ x, y, fromMs, toMs, lamp }: LampInterval & Pick<Props, 'x' | 'y'>) => {
  const [left, right] = [x(fromMs), x(toMs)];
  const kind = LAMP_STYLES[lamp];
  if (kind.startsWith('line')) {
    const middle = y + ACTUAL_BAR_PX / 2;
    return <line class={`${kind} ${lamp}`} x1={left} x2={right} y1={middle} y2={middle} />;
  }
  const inset = kind === 'hollow' ? 0.75 : 0;
  return (
    <rect
      class={`${kind} ${lamp}`}
      x={left + inset}
      y={y + inset}
      width={Math.max(0, right - left - 2 * inset)}
      height={ACTUAL_BAR_PX - 2 * inset}
    />
  );
};

const LAMP_STYLES: Record<Lamp, 'full' | 'hollow' | 'hatched' | 'line' | 'line broken'> = {
  green: 'full',
  flashingGreen: 'full',
  greenPermissive: 'hollow',
  amber: 'hatched',
  redAmber: 'hatched',
  red: 'line',
  flashingAmber: 'line broken',
  flashingRed: 'line broken',
  dark: 'line broken',
};

/** The SVG hatch pattern for amber. Include it once in each diagram. */
export const Hatching = () => (
  <defs>
    <pattern
      id="amber-hatch"
      width="4"
      height="4"
      patternUnits="userSpaceOnUse"
      patternTransform="rotate(45)"
    >
      <rect class="hatch-ground" width="4" height="4" />
      <line class="hatch-line" x1="0" x2="0" y1="0" y2="4" />
    </pattern>
  </defs>
);
