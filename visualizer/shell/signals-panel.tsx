/**
 * Lists the signal groups of the selected intersection, each with its lamp state and the forecast
 * time until the next change.
 */

import type { Intersection } from '../../protocol/district/district.ts';
import { formatExpectedChange } from '../../protocol/district/status/signal-forecast.ts';
import { resolveLamps } from '../model/inferred-lamps.ts';
import type { PlaybackFrame, ViewModel } from '../view-model/view-model.ts';
import { formatLamp } from '../views/intersection/labels.ts';
import { useForecasts } from '../views/intersection/use-forecasts.ts';
import { colourOf } from '../views/map/lamp-shape.ts';

interface Props {
  readonly model: ViewModel;
  readonly frame: PlaybackFrame;
  readonly intersection: Intersection;
}

export const SignalsPanel = ({ model, frame, intersection }: Props) => {
  const forecasts = useForecasts(model, frame, intersection);
  const { lamps, isInferred } = resolveLamps(frame.district, intersection);
  if (!lamps) return null;
  return (
    <section aria-label={`Signals at ${intersection.id}`}>
      <h2>Signals</h2>
      <dl class="facts">
        {intersection.groups.map(({ id, kind }) => {
          const forecast = forecasts.get(id);
          const change = forecast?.isGreen ? forecast.greenEnd : forecast?.greenStart;
          return (
            <div key={id}>
              <dt>{id}</dt>
              <dd>
                <span class={`lamp ${colourOf(lamps[id])}`}>
                  {formatLamp(lamps[id], { kind, isInferred })}
                </span>{' '}
                {change && formatExpectedChange(change)}
              </dd>
            </div>
          );
        })}
      </dl>
    </section>
  );
};
