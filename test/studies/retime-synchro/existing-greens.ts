/** Compares the estimated greens of a file with its `ActGreen`, which is removed from the input. */
import { readControllers } from '../../../formats/synchro/utdf/controller-reader.ts';
import { readStreets } from '../../../formats/synchro/utdf/streets.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { serveTiming } from '../../../machines/signals/timing-search/model/capacity-profiles.ts';
import { buildNetwork } from '../../../studies/retime-synchro/analysis/network.ts';

/** Lists the phases of the signals with counts. */
export const compareGreens = (text: string) => {
  const [original, tables] = [readTables(text), readTables(text.replace(/^ActGreen,.*$/gm, ''))];
  const warn = () => {};
  return buildNetwork(readControllers(tables), {
    streets: readStreets(tables, warn),
    links: [],
    warn,
  })
    .filter(({ missingCounts }) => !missingCounts)
    .flatMap((signal) => {
      const { id, control } = signal.controller;
      const row = original.phases.get(id)?.get('actgreen');
      const { phases: running, meanGreensS } = serveTiming(signal, signal.timing).running;
      return running.flatMap(({ number }, k) => {
        const meanGreenS = meanGreensS[k] ?? 0;
        const existingS = original.number(row?.get(`d${number}`));
        return existingS === undefined ? [] : { id, control, number, meanGreenS, existingS };
      });
    });
};
