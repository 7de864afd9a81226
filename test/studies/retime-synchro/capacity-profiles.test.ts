/** Tests that the cache of a service model does not change its results. */
import { expect, test } from 'vitest';
import { createServiceModel } from '../../../machines/signals/timing-search/model/capacity-profiles.ts';
import {
  layOutSplits,
  readRings,
  splitsOf,
} from '../../../machines/signals/timing-search/search/rings.ts';
import { retime, street } from './street-fixture.ts';

test.each([
  ['pretimed', 0],
  ['coordinated', 3],
])('a model of a %s signal serves each timing as a new model does', (_, controlType) => {
  const text = street(1, `Control Type,1,${controlType}`);
  const { signals } = retime(text, { analyseOnly: true }).retiming;
  expect(signals).toHaveLength(1);
  for (const { signal } of signals) {
    const rings = readRings(signal.timing.phases);
    const serve = createServiceModel(signal);
    const listFigures = ({ services }: ReturnType<typeof serve>) =>
      [...services.values()].map((one) => [one.degree, one.splitDegree, one.isolated.waitS]);
    for (const transfer of rings.transfers) {
      const splitsS = splitsOf(rings).map((splitS, k) => splitS + 3 * (transfer[k] ?? 0));
      const timing = layOutSplits(rings, splitsS, 0);
      expect(listFigures(serve(timing))).toEqual(listFigures(createServiceModel(signal)(timing)));
    }
  }
});
