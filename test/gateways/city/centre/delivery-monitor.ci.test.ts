/** Tests the control centre's delivery alarms in virtual time, with its real polling schedule. */
import { expect, test } from 'vitest';
import { DeliveryMonitor } from '../../../../gateways/city/centre/delivery-monitor.ts';
import { summary } from './district-messages.ts';

type Fault = 'link' | 'storage' | 'domain' | 'source';

/**
 * Runs a district that sends a summary every 10 s and a log chunk every minute, with one fault for a
 * period. Returns the alarm changes, and when the first came, in seconds after the fault began.
 */
const run = (fault: Fault, { fromS, forS }: { fromS: number; forS: number }) => {
  const changes: string[] = [];
  let [nowS, firstS, pollS, stored, copied] = [0, Number.NaN, 0, 0, 0];
  const monitor = new DeliveryMonitor(0, (alarm, text) => {
    if (changes.length === 0) firstS = nowS - fromS;
    changes.push(`${text === undefined ? 'ended' : 'raised'} ${alarm}`);
  });
  for (; nowS < fromS + forS + 200; nowS += 1) {
    const nowMs = nowS * 1000;
    const has = (...faults: Fault[]) =>
      faults.includes(fault) && nowS >= fromS && nowS < fromS + forS;
    if (nowS % 10 === 0 && !has('link')) {
      const error = has('storage') && { storageError: 'disk full' };
      monitor.recordSummary(summary('north', { atMs: nowMs, toldMs: nowMs, ...error }), nowMs);
    }
    if (nowS % 60 === 7 && !has('storage')) stored += 1;
    if (copied < stored && !has('link', 'domain', 'source')) {
      copied = stored;
      monitor.recordCopy('log', copied, nowMs);
    }
    if (nowS === pollS) {
      const isFailure = has('link', 'domain');
      monitor.recordPollStart(nowMs);
      monitor.recordPoll(isFailure ? { error: 'timeout' } : { lastSequence: stored }, nowMs);
      pollS += isFailure ? 5 : 15;
    }
    monitor.checkSummaryAge(nowMs);
  }
  return { changes, firstS };
};

const STARTS_S = Array.from({ length: 60 }, (_, second) => 100 + second);

test.each([
  ['link', 'districtUnresponsive', 40],
  ['storage', 'eventsNotStored', 20],
  ['domain', 'streamsUnreachable', 45],
  ['source', 'logsNotCopied', 140],
] as const)('a lasting %s fault raises only %s, within %i s', (fault, alarm, limitS) => {
  for (const fromS of STARTS_S) {
    const { changes, firstS } = run(fault, { fromS, forS: 300 });
    expect(changes).toEqual([`raised ${alarm}`, `ended ${alarm}`]);
    expect(firstS).toBeLessThanOrEqual(limitS);
  }
});

test.each([
  ['link', 20],
  ['storage', 9],
  ['domain', 9],
  ['source', 55],
] as const)('a %s fault of %i s raises no alarm', (fault, forS) => {
  for (const fromS of STARTS_S) expect(run(fault, { fromS, forS }).changes).toEqual([]);
});
