/** Tests the comparison of the time zone rules of Node.js with those of the host. */
import { existsSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import {
  readHostRules,
  watchTimeZoneRules,
} from '../../../runtime/district/host/time-zone-rules.ts';
import { parseZoneinfo, type ZoneRules } from '../../../runtime/district/host/zoneinfo.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';

/** Builds a TZif file without transitions, in which the footer gives all offsets. */
const buildZoneinfo = (footer: string): Buffer => {
  const block = Buffer.alloc(44 + 6 + 1);
  block.write('TZif2');
  block.writeUInt32BE(1, 36);
  block.writeUInt32BE(1, 40);
  return Buffer.concat([block, block, Buffer.from(`\n${footer}\n`)]);
};

const BERLIN = 'CET-1CEST,M3.5.0,M10.5.0/3';

test.each([
  [BERLIN, '2026-03-29T01:00Z', 1, 2],
  [BERLIN, '2026-10-25T01:00Z', 2, 1],
  ['PST8PDT,M3.2.0,M11.1.0', '2026-11-01T09:00Z', -7, -8],
  ['<+1030>-10:30<+11>-11,M10.1.0,M4.1.0', '2026-04-04T15:00Z', 11, 10.5],
  ['<-02>2<-01>,M3.5.0/-1,M10.5.0/0', '2026-03-29T01:00Z', -2, -1],
  ['IST-1GMT0,M10.5.0,M3.5.0/1', '2026-10-25T01:00Z', 1, 0],
  ['<-0330>3:30', '2026-10-25T01:00Z', -3.5, -3.5],
])('%s changes at %s from %d to %d hours', (footer, time, before, after) => {
  const rules = parseZoneinfo(buildZoneinfo(footer));
  const timeS = Date.parse(time) / 1000;
  expect([rules(timeS - 1), rules(timeS)]).toEqual([before * 3600, after * 3600]);
});

test('a truncated file is rejected', () => {
  const bytes = buildZoneinfo(BERLIN);
  for (const length of [0, 30, 60, 100])
    expect(() => parseZoneinfo(bytes.subarray(0, length))).toThrow();
});

test.skipIf(!existsSync('/usr/share/zoneinfo/Europe/Berlin'))(
  'the transitions are read from the file of the host',
  async () => {
    const rules = await readHostRules('Europe/Berlin');
    const times = ['1975-07-01', '1995-09-24T00:59Z', '1995-09-24T01:00Z'];
    expect(times.map((time) => rules?.(Date.parse(time) / 1000))).toEqual([3600, 7200, 3600]);
  },
);

test.skipIf(!existsSync('/usr/share/zoneinfo/Europe/Berlin')).each([
  ['europe/BERLIN', 3600],
  ['america/argentina/buenos_aires', -10_800],
  ['BST', 21_600],
])('the rules of %s are found, as Intl finds them', async (name, offsetS) => {
  expect((await readHostRules(name))?.(Date.parse('2027-01-01') / 1000)).toBe(offsetS);
});

test('a host may lack the rules of a zone', async () => {
  expect(await readHostRules('Nowhere/Town')).toBeUndefined();
});

test('a disagreement is announced, reported when it begins, and ended by new rules', async () => {
  const clock = new VirtualClock();
  const reasons: (string | undefined)[] = [];
  let wallMs = Date.parse('2020-07-01');
  // This host keeps summer time, which Node.js ends on 25 October.
  let rules: ZoneRules | undefined = parseZoneinfo(buildZoneinfo('CEST-2'));
  onTestFinished(
    watchTimeZoneRules({
      timeZone: 'Europe/Berlin',
      clock,
      wall: () => wallMs,
      readRules: async () => rules,
      onChange: (reason) => reasons.push(reason),
    }),
  );
  const checkAt = async (time: string) => {
    await Promise.resolve();
    wallMs = Date.parse(time);
    clock.run(clock.now() + 60_000);
    await Promise.resolve();
    return reasons.splice(0);
  };
  const text = (when: string) =>
    expect.stringContaining(
      `UTC+01:00 for Europe/Berlin ${when}, and those of the host give UTC+02:00`,
    );
  expect(await checkAt('2020-10-01')).toEqual([]);
  expect(await checkAt('2020-10-15')).toEqual([text('by 2020-10-26')]);
  expect(await checkAt('2020-10-25T00:59Z')).toEqual([]);
  expect(await checkAt('2020-10-25T01:00Z')).toEqual([text('now')]);
  expect(await checkAt('2020-11-20')).toEqual([]);
  rules = parseZoneinfo(buildZoneinfo(BERLIN));
  expect(await checkAt('2020-11-21')).toEqual([undefined]);
  rules = undefined;
  expect(await checkAt('2020-11-22')).toEqual([]);
});
