/** Feeds the write gate random statuses and requests, and checks every write that it makes. */
import { setImmediate as yieldToPromises } from 'node:timers/promises';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createPhaseMap } from '../../../gateways/ntcip/controller/phase-map.ts';
import type { Assignment } from '../../../gateways/ntcip/controller/session.ts';
import { createStatusLayout } from '../../../gateways/ntcip/controller/status.ts';
import { WriteGate } from '../../../gateways/ntcip/steering/write-gate.ts';
import { VirtualController } from '../../../gateways/ntcip/virtual-controller/controller.ts';
import { defaultDatabase } from '../../../gateways/ntcip/virtual-controller/database.ts';
import { describeController } from '../../../tools/ntcip/virtual-cabinet.ts';
import { ASC, CALL, CONTROLS, FORCE_OFF, HOLD, OMIT, SYSTEM_PATTERN } from './cabinet-setup.ts';

const GREENS = `${ASC}.1.4.1.4.1`;
const PED_CALLS = `${ASC}.1.4.1.9.1`;
const maskOf = (...phases: number[]) => phases.reduce((mask, n) => mask | (1 << (n - 1)), 0);

/** Values with which the gate must not steer. */
const FAULTS: readonly (readonly [oid: string, value: number | undefined])[] = [
  [`${ASC}.3.3.0`, 0],
  [`${ASC}.3.3.0`, 11],
  [`${ASC}.3.3.0`, undefined],
  [`${ASC}.3.19.0`, 300],
  [`${ASC}.3.6.0`, 6],
  [`${ASC}.4.10.0`, 255],
  [`${ASC}.3.5.0`, 5],
  [`${ASC}.3.5.0`, 10],
  [`${ASC}.6.2.1.16.2`, 3],
  [`${ASC}.6.2.1.16.1`, undefined],
  [PED_CALLS, undefined],
  [SYSTEM_PATTERN, 3],
  [`${ASC}.1.5.1.3.1`, 2],
];
/** Each through phase, the opposite one, and the left turn that could follow it. */
const TRAPS = [
  [2, 6, 1],
  [6, 2, 5],
  [4, 8, 3],
  [8, 4, 7],
] as const;

const phases = fc.subarray([1, 2, 3, 4, 5, 6, 7, 8, 9, 200]);
const rarely = <T>(value: fc.Arbitrary<T>) =>
  fc.oneof({ weight: 7, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary: value });
const steps = fc.array(
  fc.record({
    greens: fc.constantFrom([], [1, 5], [1, 6], [2, 5], [2, 6], [3, 7], [4, 8], [4], [3, 8]),
    pedCalls: fc.subarray([2, 4, 6, 8]),
    fault: rarely(fc.constantFrom(...FAULTS)),
    ageMs: rarely(fc.integer({ min: 1_501, max: 60_000 })),
    request: fc.record({ hold: phases, omit: phases, call: phases, forceOff: phases }),
  }),
  { minLength: 10, maxLength: 30 },
);

test('no request makes the gate write anything that it must never write', async () => {
  const controller = new VirtualController(defaultDatabase());
  const { configuration, intersection } = await describeController(controller);
  const map = createPhaseMap(intersection, configuration);
  const layout = createStatusLayout(configuration, { hasControls: true });
  const normal = layout.oids.map((oid) => [oid, Number(controller.get(oid))] as const);
  const seen = { commands: 0, releases: 0 };
  const property = fc.asyncProperty(steps, async (all) => {
    const objects = new Map<string, number | undefined>(normal);
    let nowMs = 0;
    let written: readonly Assignment[] = [];
    const set = async (assignments: readonly Assignment[]) => {
      written = [...written, ...assignments];
      for (const { oid, value } of assignments) objects.set(oid, value);
      return undefined;
    };
    const limits = { holdMsMax: 120_000, waitMsMax: 180_000 };
    const clock = { now: () => nowMs };
    const gate = new WriteGate({
      readLink: () => ({ rate: 10, isVerified: true }),
      session: { set },
      configuration,
      map,
      limits,
      clock,
    });
    for (const { greens, pedCalls, fault, ageMs = 0, request } of all) {
      objects.set(GREENS, maskOf(...greens)).set(PED_CALLS, maskOf(...pedCalls));
      const read = (oid: string) => (oid === fault?.[0] ? fault[1] : objects.get(oid));
      gate.observe(layout.decode(read, { atMs: nowMs, oldestMs: nowMs }));
      nowMs += 100 + ageMs;
      // The controller's backup timer.
      if (ageMs > 5_000) for (const oid of CONTROLS) objects.set(oid, 0);
      written = [];
      gate.request(request);
      await yieldToPromises();
      const has = (oid: string, phase: number) => ((objects.get(oid) ?? 0) & maskOf(phase)) !== 0;
      expect(written.filter(({ oid }) => !CONTROLS.includes(oid))).toEqual([]);
      expect([0, 254]).toContain(objects.get(SYSTEM_PATTERN));
      if (fault || ageMs > 0) {
        expect([OMIT, HOLD, FORCE_OFF, CALL].map((oid) => objects.get(oid))).toEqual([0, 0, 0, 0]);
        expect(written.filter(({ value }) => value !== 0)).toEqual([]);
        if (fault?.[0] === SYSTEM_PATTERN) {
          expect(written.map(({ oid }) => oid)).not.toContain(SYSTEM_PATTERN);
          objects.set(SYSTEM_PATTERN, 0);
        }
        seen.releases += Number(written.length > 0);
      } else if (objects.get(SYSTEM_PATTERN) === 254) {
        seen.commands += 1;
        expect(pedCalls.filter((phase) => has(OMIT, phase))).toEqual([]);
        const traps = TRAPS.filter(([phase, oncoming, turn]) => {
          const endsAlone =
            has(GREENS, oncoming) && has(FORCE_OFF, phase) && !has(FORCE_OFF, oncoming);
          return has(GREENS, phase) && (endsAlone || has(CALL, turn) || !has(OMIT, turn));
        });
        expect(traps).toEqual([]);
      }
    }
    await gate.release();
    expect(CONTROLS.map((oid) => objects.get(oid))).toEqual([0, 0, 0, 0, 0]);
  });
  await fc.assert(property, { seed: 1202, numRuns: 100 });
  expect(seen.commands).toBeGreaterThan(500);
  expect(seen.releases).toBeGreaterThan(100);
});
