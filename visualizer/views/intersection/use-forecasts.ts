/**
 * Provides the forecasts of an intersection. The journal of a large district has none, so an
 * in-browser simulation is then asked for the current ones, once a second and after each lamp change.
 */
import { useEffect, useState } from 'preact/hooks';
import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { GroupForecast } from '../../../protocol/district/status/signal-forecast.ts';
import { reconcileForecast } from '../../model/outdated-forecast.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import { readForecasts } from './signal-state.ts';

export const useForecasts = (
  model: ViewModel,
  { district, t }: PlaybackFrame,
  intersection: Intersection,
): ReadonlyMap<string, GroupForecast> => {
  const [queried, setQueried] = useState<{ id: string; groups: readonly GroupForecast[] }>();
  const { id } = intersection;
  const nodes = nodesOf(intersection);
  const isJournalled = nodes.some((node) => district.nodes.get(node)?.activity?.forecast);
  const lamps = district.intersections.get(id)?.lamps;
  const isQueried = !isJournalled && model.currency.value === 'present';
  useEffect(() => {
    if (!isQueried || !model.source.forecastOf) return;
    void Promise.all(nodes.map((node) => model.source.forecastOf?.(node))).then((all) =>
      setQueried({ id, groups: all.flatMap((groups) => groups ?? []) }),
    );
  }, [id, isQueried, lamps, Math.floor(t / 1000)]);
  const forecasts =
    isQueried && queried?.id === id
      ? queried.groups
      : [...readForecasts(district, intersection, t).values()];
  return new Map(forecasts.map((one) => [one.group, reconcileForecast(one, lamps)]));
};
