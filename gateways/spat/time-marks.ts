/** Converts Unix times to the time fields of SPaT. */
import { type Format, UNKNOWN_TIME } from './formats.ts';
import type { Timing } from './spat-encoding.ts';
import type { End } from './state-end.ts';

const HOUR_MS = 3_600_000;
const TENTHS_PER_HOUR = 36_000;
/** Later editions of J2735 use this value for a leap second instead. */
const BEYOND_AN_HOUR = 36_000;
/** A mark has no hour, so a time that is almost an hour ahead would be read as just past. */
const HORIZON_MS = 3_300_000;
/** Clock corrections and late timers move a time by less than this. */
const JITTER_MS = 60;
/** A range up to this width only allows for clock corrections, and is sent as one time. */
const EXACT_RANGE_MS = 110;
/** The probabilities of the values of `TimeIntervalConfidence`, in percent. */
const CONFIDENCE_CLASSES = [21, 36, 47, 56, 62, 68, 73, 77, 81, 85, 88, 91, 94, 96, 98, 100];

/** `MinuteOfTheYear` and `DSecond`, or their values for "unavailable". */
export const toTimestamp = (utcMs: number | undefined) => {
  if (utcMs === undefined) return { minute: 527_040, millisecond: 65_535 };
  const yearMs = Date.UTC(new Date(utcMs).getUTCFullYear(), 0, 1);
  return { minute: Math.floor((utcMs - yearMs) / 60_000), millisecond: Math.floor(utcMs % 60_000) };
};

const isExact = ({ earliestMs, latestMs = Infinity }: End) =>
  latestMs - earliestMs <= EXACT_RANGE_MS;

/**
 * Keeps the bounds that were announced for the same state if the new ones differ only by jitter,
 * which rounding would turn into steps of 0.1 s. A range that has really widened is passed on.
 */
export const removeJitter = (end: End, announced: End | undefined): End => {
  const keep = (ms: number, announcedMs = Infinity) =>
    Math.abs(ms - announcedMs) <= JITTER_MS ? announcedMs : ms;
  if (end.latestMs === undefined)
    return { ...end, earliestMs: keep(end.earliestMs, announced?.earliestMs) };
  const middleMs = (end.earliestMs + end.latestMs) / 2;
  if (isExact(end)) {
    const atMs = keep(keep(middleMs, announced?.earliestMs), announced?.latestMs);
    return { earliestMs: atMs, latestMs: atMs, likelyMs: atMs, confidence: 100 };
  }
  return {
    ...end,
    earliestMs: keep(end.earliestMs, announced?.earliestMs),
    latestMs: keep(end.latestMs, announced?.latestMs),
  };
};

/**
 * Converts an end in Unix time. Marks are rounded up and never precede the message, because a
 * receiver places an earlier mark in the next hour.
 */
export const toTiming = (end: End, utcMs: number, format: Format): Timing => {
  const { earliestMs, latestMs = Infinity, likelyMs = Infinity, confidence = 0 } = end;
  const unknown = UNKNOWN_TIME[format];
  if (earliestMs > utcMs + HOUR_MS && format !== 'j2735') {
    return { minEndTime: BEYOND_AN_HOUR, maxEndTime: BEYOND_AN_HOUR };
  }
  const lastMs = utcMs + HORIZON_MS;
  const toMark = (ms: number) => Math.ceil(Math.max(ms, utcMs) / 100) % TENTHS_PER_HOUR;
  const level = CONFIDENCE_CLASSES.findLastIndex((percent) => percent <= confidence);
  const boundedMs = Math.min(Math.max(likelyMs, earliestMs), latestMs);
  return {
    minEndTime: toMark(Math.min(earliestMs, lastMs)),
    maxEndTime: latestMs > lastMs ? unknown : toMark(latestMs),
    ...(level >= 0 && boundedMs <= lastMs && { likelyTime: toMark(boundedMs), confidence: level }),
  };
};
