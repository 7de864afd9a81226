/**
 * Runs generated tests before they are written. They run in a new process whose clock shows a
 * different date, so this also finds values that a module computes while it loads, and state that
 * it keeps between steps.
 */
import { createReplay, type retold } from '../table.ts';
import { toLocalName } from '../test-source.ts';
import type { MachineModule, MachineTests } from './machine-modules.ts';

/** Changes the year, month, day, weekday and time of day. */
const CLOCK_SHIFT_MS = (((400 * 24 + 7) * 60 + 11) * 60 + 13) * 1000;

const TESTS_PER_REPORT = 20;

export const shiftClock = (): void => {
  const realNow = Date.now;
  const now = () => realNow() + CLOCK_SHIFT_MS;
  Date.now = now;
  globalThis.Date = new Proxy(Date, {
    construct: (Real, args, target) =>
      Reflect.construct(Real, args.length > 0 ? args : [now()], target),
  });
};

/** Runs each test twice, with stand-ins for Vitest's functions. Throws if one fails. */
export const assertReplays = (
  { machine, exported, script }: MachineTests,
  module: MachineModule,
  onTest: (count: number) => void = () => {},
): void => {
  let count = 0;
  const compare = (actual: string, expected: string) => {
    if (actual === expected) return;
    const [recorded, replayed] = [expected.split('\n'), actual.split('\n')];
    const k = recorded.findIndex((line, index) => line !== replayed[index]);
    throw new Error(
      `machine ${machine} is not deterministic: a replay gave "${replayed[k]?.trim()}" for ` +
        `"${recorded[k]?.trim()}"; pass outside state in events or in the input, or list the ` +
        `field in alphabets.${exported}.masked`,
    );
  };
  let replay: ReturnType<typeof createReplay> | undefined;
  // All tests of a script have the same machine and definitions.
  const replayTable: typeof retold = (logic, definitions, situation) => {
    replay ??= createReplay(logic, definitions);
    return replay(situation);
  };
  const scope = {
    test: (_: string, body: () => void) => {
      count += 1;
      if (count % TESTS_PER_REPORT === 1) onTest(count);
      body();
      body();
    },
    expect: (actual: string) => ({ toBe: (expected: string) => compare(actual, expected) }),
    retold: replayTable,
    alphabets: module.alphabets,
    [toLocalName(exported)]: module[exported],
  };
  new Function(...Object.keys(scope), script)(...Object.values(scope));
};
