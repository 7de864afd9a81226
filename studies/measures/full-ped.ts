/**
 * The full pedestrian measure: walk services, push-button actuations and estimated pedestrian
 * volumes. Some pedestrians press the button repeatedly and others not at all, so volumes are
 * estimated with the model in https://doi.org/10.1177/0361198121994126.
 */
import { OVERLAP_WALK, PEDESTRIAN_DETECTOR_ON, WALK } from '../../formats/event-log/event-codes.ts';
import { HOUR_MS } from '../../formats/event-log/log-event.ts';
import { Bins } from './bins.ts';
import type { Measure } from './measure.ts';

/** Push-button actuations are counted as unique only if they are more than this time apart. */
const UNIQUE_ACTUATION_GAP_MS = 15_000;
/** Estimates the hourly pedestrian volume from the number of unique actuations in that hour. */
const estimateHourlyVolume = (pushes: number): number => 0.7167 * pushes + 0.0599 * pushes ** 2;
/**
 * The intercept of the regression model: the number of pedestrians per hour who cross without
 * pressing the button.
 */
const BASE_HOURLY_VOLUME = 1.1063;

export const fullPed: Measure = {
  name: 'full_ped',
  title: 'walk services, push-button actuations and estimated pedestrian volumes',
  columns: [
    'TimeStamp',
    'DeviceId',
    'Phase',
    'PedServices',
    'PedActuation',
    'Unique_Actuations',
    'Estimated_Volumes',
  ],
  codes: [WALK, OVERLAP_WALK, PEDESTRIAN_DETECTOR_ON],
  isBinned: true,
  count: ({ device: DeviceId, binMs, completeBins }, emit) => {
    const counts = new Bins(binMs, () => ({ walks: 0, pushes: 0, people: 0 }));
    const lastPushes = new Map<number, number>();
    const phases = new Set<number>();
    return {
      add: ({ at, code, parameter: phase }) => {
        phases.add(phase);
        const count = counts.at(at, phase);
        if (code !== PEDESTRIAN_DETECTOR_ON) {
          count.walks += 1;
          return;
        }
        count.pushes += 1;
        // As in Oregon DOT's `atspm` package, the first push-button actuation in a log is excluded
        // from the count of unique actuations.
        if (at - (lastPushes.get(phase) ?? at) > UNIQUE_ACTUATION_GAP_MS) count.people += 1;
        lastPushes.set(phase, at);
      },
      end: () => {
        const binsInHour = HOUR_MS / binMs;
        const binOffsetsMs = Array.from({ length: binsInHour }, (_, k) => k * binMs);
        // Emit a row even for bins without pedestrian activity.
        for (const bin of completeBins()) {
          for (const phase of [...phases].sort((one, other) => one - other)) {
            const { walks, pushes, people } = counts.at(bin, phase);
            const inHour = binOffsetsMs.reduce(
              (sum, ms) => sum + counts.at(bin + ms, phase).people,
              0,
            );
            const share = inHour === 0 ? 0 : people / inHour;
            emit({
              TimeStamp: new Date(bin),
              DeviceId,
              Phase: phase,
              PedServices: walks,
              PedActuation: pushes,
              Unique_Actuations: people,
              Estimated_Volumes:
                estimateHourlyVolume(inHour) * share + BASE_HOURLY_VOLUME / binsInHour,
            });
          }
        }
      },
    };
  },
};
