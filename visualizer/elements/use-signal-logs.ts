/**
 * Gives a view the lamps of some intersections, wherever they come from. The journal of a live
 * district lacks those of cabinets on other hosts, so their event logs are followed while the view is
 * open. A district whose views are closed pays nothing.
 */
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { Intersection } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { type DistrictView, hasOwnJournal } from '../model/district-view.ts';
import { type ConvertedLogs, mergeLines } from '../model/event-log/logged-journal.ts';
import { History } from '../model/history.ts';
import { CabinetLogs, type LogStatus, listLogs } from '../sources/cabinet-logs.ts';
import { PastSource } from '../sources/past-source.ts';
import type { PlaybackFrame, ViewModel } from '../view-model/view-model.ts';

/** The pause between two requests for a cabinet's newest events. */
const POLL_INTERVAL_MS = 2_000;

export interface SignalLogs {
  /** The journal that has the lamps of the intersections. */
  readonly history: History;
  /** Undefined if the lamps do not come from event logs. */
  readonly logged: ConvertedLogs | undefined;
  /** For each intersection whose log is fetched. The status is undefined while it is on its way. */
  readonly statuses: ReadonlyMap<string, LogStatus | undefined>;
}

interface Need {
  readonly intersections: readonly Intersection[];
  /** How much of the time before a live frame the view shows. Without it, live logs are not fetched. */
  readonly spanMs?: number;
}

const isRemote = ({ intersections, nodes }: DistrictView, intersection: Intersection): boolean =>
  !intersections.get(intersection.id)?.lamps &&
  !nodesOf(intersection).some((id) => {
    const node = nodes.get(id);
    return node !== undefined && hasOwnJournal(node);
  });

/** The journal ends with the log that is furthest behind, so that all intersections are known to its end. */
const buildHistory = (
  { name, streets }: DistrictView,
  statuses: ReadonlyMap<string, LogStatus>,
): History => {
  const endOf = ({ log }: LogStatus) => log?.signal.range?.toMs ?? [];
  const current = [...statuses.values()].filter((one) => !one.problem && !one.clockErrorMs);
  const endMs = Math.min(...current.flatMap(endOf));
  const ends = [...statuses].flatMap(([intersection, status]) =>
    [endOf(status)].flat().map((t): JournalLine => {
      return { t, node: '', kind: 'lamps', intersection, lamps: {} };
    }),
  );
  const lines = mergeLines([...listLogs(statuses).values(), { lines: ends }]);
  return new History({ name, streets, lines: lines.filter(({ t }) => t <= endMs) });
};

export const useSignalLogs = (
  { source }: ViewModel,
  { t, district, history }: PlaybackFrame,
  { intersections, spanMs }: Need,
): SignalLogs => {
  const ids = JSON.stringify(intersections.map(({ id }) => id));
  const past = source instanceof PastSource ? source : undefined;
  const { service } = source;
  const isFollowing =
    !past &&
    spanMs !== undefined &&
    service?.isAvailable === true &&
    intersections.some((one) => isRemote(district, one));
  const followed = useMemo(
    () => (service && isFollowing ? new CabinetLogs(service) : undefined),
    [service, isFollowing, ids, spanMs],
  );
  const range = useRef({ fromMs: t, toMs: t });
  range.current = { fromMs: t - (spanMs ?? 0), toMs: t };

  useEffect(() => void past?.load(intersections), [past, ids]);
  useEffect(() => {
    const cancellation = new AbortController();
    const { signal } = cancellation;
    const follow = async (intersection: Intersection) => {
      while (followed && !signal.aborted) {
        if (!document.hidden) await followed.load(intersection, range.current, signal);
        await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
      }
    };
    for (const intersection of intersections) void follow(intersection);
    return () => cancellation.abort();
  }, [followed]);

  const fetched = (followed ?? past?.logs)?.statuses.value;
  const own = useMemo(
    () =>
      followed && fetched
        ? { history: buildHistory(district, fetched), logged: listLogs(fetched) }
        : undefined,
    [followed, fetched],
  );
  const statuses = new Map(fetched && intersections.map(({ id }) => [id, fetched.get(id)]));
  return { history, logged: source.logged, ...own, statuses };
};
