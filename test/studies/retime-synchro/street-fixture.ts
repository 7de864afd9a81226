/** Variants of a generated street, and their analysis and retiming. */
import { readFileSync } from 'node:fs';
import {
  parseSynchroInput,
  type SynchroInputOptions,
} from '../../../formats/synchro/synchro-input.ts';
import { summariseUtdfRetiming } from '../../../studies/retime-synchro/output/summary.ts';
import { type RetimingOptions, retimeUtdf } from '../../../studies/retime-synchro/retime-utdf.ts';
import { generateUtdfStreet } from '../../../tools/bench/utdf-street.ts';

/** Each row replaces the last one with its record and node. A new record is added to [Lanes]. */
export const street = (signals: number, ...rows: readonly string[]): string =>
  rows.reduce((text, row) => {
    const lines = text.split('\n');
    const at = lines.findLastIndex((line) => line.startsWith(`${row.split(',', 2)},`));
    return at < 0
      ? text.replace('[Timeplans]', `${row}\n[Timeplans]`)
      : lines.with(at, row).join('\n');
  }, generateUtdfStreet(signals));

/** Reads an invented street of one or two signals. */
export const readStreet = (
  name: 'turning-in' | 'light-traffic' | 'light-left-turn' | 'long-cycle',
): string => readFileSync(new URL(`fixtures/${name}.csv`, import.meta.url), 'utf8');

export const lock = (text: string): string => text.replace(/^(Lock Timings,\d+),0/gm, '$1,1');

/** Without permitted left turns, a slow street has no risk that limits its cycle. */
export const protectTurns = (text: string): string => text.replace(/^PermPhase1,.*\n/gm, '');

export const withPushButtons = (text: string): string =>
  text.replace(/^BRP,(\d+)/gm, 'PedCalls,$1,,0,,0,,0,,0\n$&');

export const retimeWith = (text: string, options: SynchroInputOptions & RetimingOptions) => {
  const retiming = retimeUtdf(parseSynchroInput(text, options), { ...options, name: 'street' });
  return { retiming, text: retiming.text, ...summariseUtdfRetiming(retiming) };
};

/** Tries only one cycle by default, which keeps the tests quick. */
export const retime = (
  text: string,
  {
    minS = 90,
    maxS = minS,
    minGreenS,
    ...options
  }: SynchroInputOptions & RetimingOptions & { minS?: number; maxS?: number } = {},
) => retimeWith(text, { ...options, cycles: { minS, maxS }, minGreenS });

/** Returns a function that looks up a lane group under the existing timing. */
export const analyse = (text: string) => {
  const { signals } = retime(lock(text));
  return (column: string, node = '1') => {
    const group = signals
      .flatMap((one) => one.laneGroups)
      .find((one) => one.column === column && one.node === node);
    if (!group) throw new Error(`node ${node} has no lane group ${column}`);
    return { ...group, ...group.before };
  };
};
