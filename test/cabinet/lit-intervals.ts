/** Uses recorded bulb changes to compute a lower bound on how long each lamp state was shown. */
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { LitInterval } from './crossing.ts';

/**
 * Returns the uninterrupted intervals, as [from, until], in which `group` showed one of `lamps`.
 */
export const litIntervals = (
  lit: readonly LitInterval[],
  group: string,
  lamps: readonly Lamp[],
) => {
  const found: [number, number][] = [];
  let isOn = false;
  for (const { lamps: all, fromMs, untilMs } of lit) {
    const last = found.at(-1);
    const isLit = lamps.includes(all[group] ?? 'dark');
    if (isLit && isOn && last) last[1] = untilMs;
    else if (isLit) found.push([fromMs, untilMs]);
    isOn = isLit;
  }
  return found;
};

export const shortest = (found: readonly (readonly [number, number])[]) =>
  Math.min(...found.map(([fromMs, untilMs]) => untilMs - fromMs));
