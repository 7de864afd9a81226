/**
 * Provides the forecasts of an intersection. The journal of a large district has none, so an
 * in-browser simulation is then asked for the current ones, once a second and after each lamp change.
 */
import { useEffect, useState } from 'preact/hooks';
import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { GroupForecast } from '../../../protocol/district/status/signal-forecast.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import { readForecasts } from './signal-state.ts';

/** A paused simulation finishes its step, so it stops slightly after the displayed time. */
const OVERRUN_MS_MAX = 500;

export const useForecasts = (
  model: ViewModel,
  { district, history, t, isLive }: PlaybackFrame,
  intersection: Intersection,
): ReadonlyMap<string, GroupForecast> => {
  const [queried, setQueried] = useState<{ id: string; groups: readonly GroupForecast[] }>();
  const { id } = intersection;
  const nodes = nodesOf(intersection);
  const isJournalled = nodes.some((node) => district.nodes.get(node)?.activity?.forecast);
  const lamps = district.intersections.get(id)?.lamps;
  const isCurrent = () =>
    model.endMs - t <= OVERRUN_MS_MAX &&
    history.at(model.endMs).intersections.get(id)?.lamps === lamps;
  const isQueried = !isJournalled && (isLive || isCurrent());
  useEffect(() => {
    if (!isQueried || !model.source.forecastOf) return;
    void Promise.all(nodes.map((node) => model.source.forecastOf?.(node))).then((all) =>
      setQueried({ id, groups: all.flatMap((groups) => groups ?? []) }),
    );
  }, [id, isQueried, lamps, Math.floor(t / 1000)]);
  if (!isQueried || queried?.id !== id) return readForecasts(district, intersection, t);
  return new Map(queried.groups.map((forecast) => [forecast.group, forecast]));
};
