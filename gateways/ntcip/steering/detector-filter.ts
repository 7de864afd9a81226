/**
 * Applies the controller's detector settings (NTCIP 1202, `vehicleDetectorTable`) to the reported
 * occupancy, so that steering sees a detector only while it calls or extends its phase. If a
 * controller has applied a delay already, its phase call arrives first, and is served as any other.
 */
import type { Detector } from '../controller/configuration.ts';
import type { Numbers, Status } from '../controller/status.ts';

export const isCountOnly = ({ options }: Detector): boolean =>
  options.every((option) => ['volume', 'occupancy', 'addedInitial'].includes(option));

export const callsAtOnce = ({ options, delayS }: Detector): boolean =>
  options.includes('call') && delayS === 0;

/** Returns a function that takes every status, and tells whether the detector acts in it. */
const trackDetector = ({ number, phase, options, delayS, extendS, queueLimitS }: Detector) => {
  let onSinceMs: number | undefined;
  let green: { sinceMs: number; extendedUntilMs: number; hasQueue: boolean } | undefined;
  return ({ atMs, detectors, greens }: Status): boolean => {
    const isOn = detectors.includes(number);
    onSinceMs = isOn ? (onSinceMs ?? atMs) : undefined;
    if (!greens.includes(phase)) {
      green = undefined;
      return (
        options.includes('call') && onSinceMs !== undefined && atMs - onSinceMs >= delayS * 1000
      );
    }
    green ??= { sinceMs: atMs, extendedUntilMs: atMs, hasQueue: options.includes('queue') };
    if (isOn) green.extendedUntilMs = atMs + extendS * 1000;
    const isActuated = isOn || atMs < green.extendedUntilMs;
    green.hasQueue &&= isActuated && atMs - green.sinceMs < queueLimitS * 1000;
    return green.hasQueue || (isActuated && options.includes('passage'));
  };
};

/** Returns a function that takes every status, and lists the detectors that act in it. */
export const createDetectorFilter = (
  detectors: readonly Detector[],
): ((status: Status) => Numbers) => {
  const trackers = detectors.map((one) => ({ number: one.number, update: trackDetector(one) }));
  return (status) => trackers.filter(({ update }) => update(status)).map(({ number }) => number);
};
