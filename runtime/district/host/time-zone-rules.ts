/**
 * Compares the time zone rules that are built into Node.js with those of the host. Plans and event
 * logs follow the former, which an update of the host's `tzdata` does not change.
 */
import { readdir, readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Clock } from '../../../actors/bus/clock.ts';
import { createLocalTimeConverter } from '../../../actors/district/time/local-time.ts';
import { formatUtcOffset, resolveTimeZone } from '../../../protocol/district/time-zone.ts';
import { parseZoneinfo, type ZoneRules } from './zoneinfo.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const CHECK_INTERVAL_MS = MINUTE_MS;
/** A disagreement is reported this early, so that it can be corrected before it moves a plan. */
const NOTICE_DAYS = 14;

export interface TimeZoneWatchOptions {
  /** Defaults to the host's zone. */
  readonly timeZone: string | undefined;
  readonly clock: Clock;
  readonly wall: () => number;
  /** Called with each new disagreement, and with undefined when there is none any more. */
  readonly onChange: (reason: string | undefined) => void;
  /** Returns undefined if the host has no rules for the zone. */
  readonly readRules?: typeof readHostRules;
}

/** Finds a zone's file as `Intl` finds its name: in any letter case, or else under its main name. */
const findZoneFile = async (folder: string, timeZone: string): Promise<string> => {
  let path = folder;
  for (const part of timeZone.toLowerCase().split('/')) {
    const names = await readdir(path).catch(() => []);
    const name = names.find((one) => one.toLowerCase() === part);
    if (name === undefined) return resolve(folder, resolveTimeZone(timeZone));
    path = resolve(path, name);
  }
  return path;
};

/** Reads the file of a zone, by default the host's. Windows and small containers have none. */
export const readHostRules = async (timeZone?: string): Promise<ZoneRules | undefined> => {
  const { TZ, TZDIR } = process.env;
  const folder = TZDIR || '/usr/share/zoneinfo';
  try {
    const path =
      timeZone === undefined
        ? resolve(folder, TZ?.replace(/^:/, '') ?? '/etc/localtime')
        : await findZoneFile(folder, timeZone);
    return parseZoneinfo(await readFile(path));
  } catch {
    return undefined;
  }
};

/** Checks at once, and then every minute. Returns a function that stops the checks. */
export const watchTimeZoneRules = (options: TimeZoneWatchOptions): (() => void) => {
  const { timeZone, clock, wall, onChange, readRules = readHostRules } = options;
  const toLocalTime = createLocalTimeConverter(timeZone);
  let reported: string | undefined;
  let timer: unknown;
  let isStopped = false;

  const findDisagreement = (rules: ZoneRules): string | undefined => {
    const nowMs = Math.floor(wall() / MINUTE_MS) * MINUTE_MS;
    for (let days = 0; days <= NOTICE_DAYS; days += 1) {
      const atMs = days === 0 ? nowMs : (Math.floor(nowMs / DAY_MS) + days) * DAY_MS;
      const { date, minute } = toLocalTime(atMs);
      const ownMs = Date.parse(date) + minute * MINUTE_MS - atMs;
      const hostS = rules(atMs / 1000);
      if (hostS === undefined || Math.abs(hostS * 1000 - ownMs) < MINUTE_MS) continue;
      const reason =
        `the time zone rules of Node.js give ${formatUtcOffset(ownMs)} for ${timeZone ?? 'the host’s zone'} ` +
        `${days === 0 ? 'now' : `by ${date}`}, and those of the host give ${formatUtcOffset(hostS * 1000)}. ` +
        `Plans follow Node.js, whose rules have the version ${process.versions['tz']}: update the older of ` +
        'Node.js and tzdata, and restart the node';
      return reason;
    }
    return undefined;
  };
  const check = async () => {
    const rules = await readRules(timeZone);
    if (isStopped) return;
    timer = clock.setTimeout(check, CHECK_INTERVAL_MS);
    const reason = rules && findDisagreement(rules);
    if (reason !== reported) onChange(reason);
    reported = reason;
  };
  void check();
  return () => {
    isStopped = true;
    clock.clearTimeout(timer);
  };
};
