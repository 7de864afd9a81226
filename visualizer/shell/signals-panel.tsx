/**
 * Lists the signal groups of the selected intersection, each with its lamp state and the forecast
 * time until the next change.
 */

import type { Intersection } from '../../protocol/district/district.ts';
import { formatExpectedChange } from '../../protocol/district/status/signal-forecast.ts';
import type { PlaybackFrame, ViewModel } from '../view-model/view-model.ts';
import { useForecasts } from '../views/intersection/use-forecasts.ts';

interface Props {
  readonly model: ViewModel;
  readonly frame: PlaybackFrame;
  readonly intersection: Intersection;
}

export const SignalsPanel = ({ model, frame, intersection }: Props) => {
  const forecasts = [...useForecasts(model, frame, intersection).values()];
  if (forecasts.length === 0) return null;
  const lamps = frame.district.intersections.get(intersection.id)?.lamps;
  return (
    <section aria-label={`Signals at ${intersection.id}`}>
      <h2>Signals</h2>
      <dl class="facts">
        {forecasts.map(({ group, isGreen: isLit, greenStart, greenEnd }) => {
          const change = isLit ? greenEnd : greenStart;
          const lamp = isLit ? 'green' : lamps?.[group] === 'amber' ? 'amber' : 'red';
          return (
            <div key={group}>
              <dt>{group}</dt>
              <dd>
                <span class={`lamp ${lamp}`}>{lamp}</span> {change && formatExpectedChange(change)}
              </dd>
            </div>
          );
        })}
      </dl>
    </section>
  );
};
