/**
 * Fuzzes the event log readers: any input is either parsed or rejected with a `LogError`, and never
 * crashes the process.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { LogEvent } from '../../../formats/event-log/log-event.ts';
import { createRandom, mutateInput } from '../../../tools/fuzz/byte-mutator.ts';
import { sized } from '../../size.ts';
import { asCsv, asEconolite, asEconoliteZ, asMaxtimeXml } from './log-writers.ts';
import { writeAndReadLogs } from './written-log.ts';

const SEED = 20_261;
/** Number of mutated inputs per seed. */
const CASES = 20;
const BEGIN = Date.UTC(2026, 4, 12, 8);

const EVENTS = Array.from({ length: 12 }, (_, k): LogEvent => {
  return { at: BEGIN + k * 700, device: '12', code: 82 - (k % 2), parameter: k % 5 };
});
const group = { id: 'a', kind: 'vehicle', redClearanceS: 1 };
const JOURNAL = [
  {
    opening: { streets: { intersections: [{ id: 'x', node: 'n', groups: [group], stages: [] }] } },
  },
  ...['red', 'green', 'amber', 'red'].map((lamp, k) => ({
    t: BEGIN + k * 3000,
    node: 'n',
    kind: 'lamps',
    intersection: 'x',
    lamps: { a: lamp },
  })),
];
const CORPUS = [
  Buffer.from(JOURNAL.map((line) => `${JSON.stringify(line)}\n`).join('')),
  Buffer.from(asCsv(EVENTS)),
  Buffer.from(asCsv(EVENTS).replaceAll('2026-05-12', '5/12/2026').replaceAll(',', ';')),
  Buffer.from(`\ufeff${asCsv(EVENTS)}`, 'utf16le'),
  Buffer.from(asMaxtimeXml(EVENTS)),
  asEconolite(BEGIN, EVENTS),
  asEconoliteZ(BEGIN, EVENTS),
  Buffer.from('PAR1\u0015\u0004\u0015 some pages PAR1', 'latin1'),
];

const readOrReject = async (bytes: Uint8Array): Promise<void> => {
  try {
    const { events } = await writeAndReadLogs({ log: bytes });
    for (const { at, code, parameter } of events) {
      expect([at, code, parameter].every(Number.isInteger)).toBe(true);
    }
  } catch (error) {
    expect(error).toMatchObject({ name: 'LogError', message: expect.stringMatching(/^log/) });
  }
};

test('mutated logs are either parsed or rejected', async () => {
  await fc.assert(
    fc.asyncProperty(fc.integer(), async (seed) => {
      const random = createRandom(seed);
      for (let k = 0; k < CASES; k += 1) await readOrReject(mutateInput(random, CORPUS));
    }),
    { seed: SEED, numRuns: sized(10, 100) },
  );
});
