/**
 * Decides whether a host's wall clock is accurate enough to synchronise the signal cycles along a
 * corridor. The decision uses the clock's error bound, not its typical accuracy.
 */

/**
 * Maximum clock error allowed for coordination across districts. The clocks of two districts can
 * then differ by twice this value, and the green band narrows by that difference.
 */
export const BOUND_MS_MAX = 250;

/** Field indices in the output of `chronyc -c tracking`. */
const [REFERENCE, SYSTEM_TIME, ROOT_DELAY, ROOT_DISPERSION, LEAP_STATUS] = [0, 4, 10, 11, 13];
/**
 * The reference id that chronyd reports when it uses the local clock as its source (the `local`
 * directive). The clock error is then unbounded.
 */
const LOCAL_REFERENCE_ID = '7F7F0101';

/**
 * Computes the error bound of the host's clock, in milliseconds, from the output of `chronyc -c
 * tracking`, using the formula in the chronyc manual. Returns null if the host is not synchronised.
 */
export const parseChronyBound = (output: string): number | null => {
  const fields = output.trim().split(',');
  const secondsAt = (index: number) => Math.abs(Number.parseFloat(fields[index] ?? ''));
  if (fields[REFERENCE] === LOCAL_REFERENCE_ID || fields[LEAP_STATUS] === 'Not synchronised')
    return null;
  const errorS = secondsAt(SYSTEM_TIME) + secondsAt(ROOT_DISPERSION) + secondsAt(ROOT_DELAY) / 2;
  return Number.isFinite(errorS) && fields.length > LEAP_STATUS ? errorS * 1000 : null;
};

/**
 * True if a clock with this error bound is accurate enough to coordinate signals across districts.
 */
export const isAccurateEnough = (boundMs: number | null): boundMs is number =>
  boundMs !== null && boundMs <= BOUND_MS_MAX;
