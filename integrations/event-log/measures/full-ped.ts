/**
 * Walks, pushes of buttons, and how many people that may have been. People push more than once, and
 * not each of them pushes; the estimate follows https://doi.org/10.1177/0361198121994126.
 */
import { OVERLAP_WALK, PEDESTRIAN_DETECTOR_ON, WALK } from '../event-codes.ts';
import { Bins } from './bins.ts';
import type { Measure } from './measure.ts';

/** Who pushes again within this time is the same person. */
const SAME_PERSON_MS = 15_000;
const HOUR_MS = 3_600_000;
/** The people in an hour in which so many different people pushed. */
const pushing = (pushes: number): number => 0.7167 * pushes + 0.0599 * pushes ** 2;
/** Those who cross in an hour without pushing. */
const NOT_PUSHING = 1.1063;

export const fullPed: Measure = {
  name: 'full_ped',
  title: 'walks, pushes of buttons, and an estimate of the people who crossed',
  columns: [
    'TimeStamp',
    'DeviceId',
    'Phase',
    'PedServices',
    'PedActuation',
    'Unique_Actuations',
    'Estimated_Volumes',
  ],
  isBinned: true,
  count: ({ device: DeviceId, binMs, completeBins }, give) => {
    const counts = new Bins(binMs, () => ({ walks: 0, pushes: 0, people: 0 }));
    const lastPushes = new Map<number, number>();
    const phases = new Set<number>();
    return {
      add: ({ at, code, parameter: phase }) => {
        const isWalk = code === WALK || code === OVERLAP_WALK;
        if (!isWalk && code !== PEDESTRIAN_DETECTOR_ON) return;
        phases.add(phase);
        const count = counts.at(at, phase);
        if (isWalk) {
          count.walks += 1;
          return;
        }
        count.pushes += 1;
        // Oregon's package does not count the first push of a log.
        if (at - (lastPushes.get(phase) ?? at) > SAME_PERSON_MS) count.people += 1;
        lastPushes.set(phase, at);
      },
      end: () => {
        const binsInHour = HOUR_MS / binMs;
        const places = Array.from({ length: binsInHour }, (_, k) => k * binMs);
        // Intervals in which nobody crossed have a row, too.
        for (const bin of completeBins()) {
          for (const phase of [...phases].sort((one, other) => one - other)) {
            const { walks, pushes, people } = counts.at(bin, phase);
            const inHour = places.reduce((sum, ms) => sum + counts.at(bin + ms, phase).people, 0);
            const share = inHour === 0 ? 0 : people / inHour;
            give({
              TimeStamp: new Date(bin),
              DeviceId,
              Phase: phase,
              PedServices: walks,
              PedActuation: pushes,
              Unique_Actuations: people,
              Estimated_Volumes: pushing(inHour) * share + NOT_PUSHING / binsInHour,
            });
          }
        }
      },
    };
  },
};
