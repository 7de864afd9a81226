/**
 * Lists the signal groups of the selected intersection, each with its lamp state and the forecast
 * time until the next change.
 */
import { useEffect, useState } from 'preact/hooks';
import { nodesOf } from '../../protocol/district/queries.ts';
import { formatExpectedChange, type GroupForecast } from '../../protocol/signal-forecast.ts';
import type { PlaybackFrame, ViewModel } from '../view-model/view-model.ts';

interface Props {
  readonly model: ViewModel;
  readonly frame: PlaybackFrame;
  readonly intersection: string;
}

export const SignalsPanel = ({ model, frame, intersection }: Props) => {
  const [forecast, setForecast] = useState<{ of: string; groups: readonly GroupForecast[] }>();
  const { streets, intersections } = frame.district;
  const found = streets.intersections.find(({ id }) => id === intersection);
  const isNow = frame.isLive || frame.t >= model.endMs;
  useEffect(() => {
    if (!found || !isNow || !model.source.forecastOf) return;
    const forecasts = nodesOf(found).map((node) => model.source.forecastOf?.(node));
    Promise.all(forecasts).then((all) => {
      setForecast({ of: intersection, groups: all.flatMap((groups) => groups ?? []) });
    });
  }, [frame, intersection]);
  if (!found || !isNow || forecast?.of !== intersection || forecast.groups.length === 0)
    return null;
  const lamps = intersections.get(intersection)?.lamps;
  return (
    <section aria-label={`Signals at ${intersection}`}>
      <h2>Signals</h2>
      <dl class="facts">
        {forecast.groups.map(({ group, isGreen: isLit, greenStart, greenEnd }) => {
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
