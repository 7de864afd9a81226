/**
 * Offsets the wall clock of one process by patching `Date` and `performance.timeOrigin`, which
 * simulates a host with a wrong clock.
 * Usage: `node --import wall-clock.mjs?aheadMs=…`
 */
const aheadMs = Number(new URL(import.meta.url).searchParams.get('aheadMs'));
const RealDate = globalThis.Date;

globalThis.Date = class extends RealDate {
  constructor(...args) {
    if (args.length === 0) super(RealDate.now() + aheadMs);
    else super(...args);
  }
  static now() {
    return RealDate.now() + aheadMs;
  }
};
Object.defineProperty(performance, 'timeOrigin', { value: performance.timeOrigin + aheadMs });
