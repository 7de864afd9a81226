/** Reads detector pulses from a controller's event log, plays them back, and compares the result. */
import { setTimeout as sleep } from 'node:timers/promises';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';
import { DETECTOR_OFF, DETECTOR_ON } from '../../../formats/event-log/event-codes.ts';

export interface ChannelEdge {
  readonly channel: number;
  readonly isOn: boolean;
  readonly atMs: number;
}

export interface Pulse {
  readonly channel: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Pairs on and off edges. As on a wire, a repeated edge changes nothing. */
export const toPulses = (edges: readonly ChannelEdge[]): Pulse[] => {
  const open = new Map<number, number>();
  return edges
    .toSorted((a, b) => a.atMs - b.atMs)
    .flatMap(({ channel, isOn, atMs }) => {
      const fromMs = open.get(channel);
      if (isOn) open.set(channel, fromMs ?? atMs);
      else open.delete(channel);
      return isOn || fromMs === undefined ? [] : [{ channel, fromMs, untilMs: atMs }];
    });
};

const countBy = <T>(items: readonly T[], keyOf: (item: T) => number): number[] => {
  const counts = new Map<number, number>();
  for (const item of items) counts.set(keyOf(item), (counts.get(keyOf(item)) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1] || a[0] - b[0]).map(([key]) => key);
};

/**
 * Returns the edges of the busiest detectors in the busiest interval of a Parquet log. Channels are
 * renumbered from 0, times start at 0, and every channel ends off.
 */
export const readBusiestEdges = async (
  file: string,
  { channels, durationMs }: { channels: number; durationMs: number },
): Promise<ChannelEdge[]> => {
  const rows = await parquetReadObjects({ file: await asyncBufferFromFile(file), compressors });
  const all = rows
    .filter((row) => [DETECTOR_ON, DETECTOR_OFF].includes(Number(row['EventId'])))
    .map((row) => ({
      channel: Number(row['DeviceId']) * 1000 + Number(row['Parameter']),
      isOn: Number(row['EventId']) === DETECTOR_ON,
      atMs: Number(row['TimeStamp']),
    }));
  const intervalOf = ({ atMs }: ChannelEdge) => Math.floor(atMs / durationMs);
  const [busiest = 0] = countBy(all, intervalOf);
  const edges = all.filter((edge) => intervalOf(edge) === busiest);
  const selected = countBy(edges, ({ channel }) => channel).slice(0, channels);
  return [
    ...edges
      .filter(({ channel }) => selected.includes(channel))
      .map(({ channel, isOn, atMs }) => ({
        channel: selected.indexOf(channel),
        isOn,
        atMs: atMs - busiest * durationMs,
      })),
    ...selected.map((_, channel) => ({ channel, isOn: false, atMs: durationMs })),
  ].sort((a, b) => a.atMs - b.atMs);
};

/**
 * Plays edges in real time, and returns them with the Unix time at which each was played. A delay
 * of this process shifts all later edges, so that it does not shorten a pulse.
 */
export const playEdges = async (
  edges: readonly ChannelEdge[],
  set: (channel: number, isOn: boolean) => void,
): Promise<ChannelEdge[]> => {
  const played: ChannelEdge[] = [];
  let previousMs = 0;
  for (const edge of edges) {
    if (edge.atMs > previousMs) await sleep(edge.atMs - previousMs);
    previousMs = edge.atMs;
    set(edge.channel, edge.isOn);
    played.push({ ...edge, atMs: Date.now() });
  }
  return played;
};

/** Counts the pulses that overlap a logged pulse of their channel, which no other pulse has used. */
export const countMatches = (
  played: readonly Pulse[],
  logged: readonly Pulse[],
  toleranceMs: number,
): number => {
  const unused = new Set(logged);
  return played.filter(({ channel, fromMs, untilMs }) => {
    const match = [...unused].find(
      (one) =>
        one.channel === channel &&
        one.fromMs < untilMs + toleranceMs &&
        one.untilMs > fromMs - toleranceMs,
    );
    return match !== undefined && unused.delete(match);
  }).length;
};
