/**
 * Decides whether the time of day of a host is good enough for districts to count their cycles from
 * it. Only its bound counts, not how good it usually is.
 */

/** Two districts may be apart by twice this. A band loses as much. In milliseconds. */
export const BOUND_MS_MAX = 250;

/** The places of the fields that `chronyc -c tracking` prints. */
const [REFERENCE, SYSTEM_TIME, ROOT_DELAY, ROOT_DISPERSION, LEAP_STATUS] = [0, 4, 10, 11, 13];
/** The reference of a chronyd that follows its own clock (its directive `local`): nothing bounds it. */
const ITSELF = '7F7F0101';

/**
 * The greatest error of the host's time of day by the output of `chronyc -c tracking`, as the manual
 * of chronyc computes it. In milliseconds; null if the host is not synchronised.
 */
export const boundOfChrony = (output: string): number | null => {
  const fields = output.trim().split(',');
  const secondsAt = (place: number) => Math.abs(Number.parseFloat(fields[place] ?? ''));
  if (fields[REFERENCE] === ITSELF || fields[LEAP_STATUS] === 'Not synchronised') return null;
  const errorS = secondsAt(SYSTEM_TIME) + secondsAt(ROOT_DISPERSION) + secondsAt(ROOT_DELAY) / 2;
  return Number.isFinite(errorS) && fields.length > LEAP_STATUS ? errorS * 1000 : null;
};

/** Whether a corridor may rely on a time of day with this bound. */
export const isGoodReference = (boundMs: number | null): boundMs is number =>
  boundMs !== null && boundMs <= BOUND_MS_MAX;
