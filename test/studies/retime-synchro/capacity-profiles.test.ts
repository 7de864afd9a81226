/** Tests that the cache of a service model does not change its results. */
import { expect, test } from 'vitest';
import { createServiceModel } from '../../../studies/retime-synchro/analysis/capacity-profiles.ts';
import { layOutSplits, splitsOf } from '../../../studies/retime-synchro/search/rings.ts';
import { retime, street } from './street-fixture.ts';

test.each([
  ['pretimed', 0],
  ['coordinated', 3],
])('a model of a %s signal serves each timing as a new model does', (_, controlType) => {
  const text = street(1, `Control Type,1,${controlType}`);
  const { signals } = retime(text, { analyseOnly: true }).retiming;
  expect(signals).toHaveLength(1);
  for (const { signal, rings, existing } of signals) {
    const serve = createServiceModel(signal);
    const listFigures = ({ services }: typeof existing) =>
      [...services.values()].map((one) => [one.degree, one.splitDegree, one.isolated.waitS]);
    for (const transfer of rings.transfers) {
      const splitsS = splitsOf(existing).map((splitS, k) => splitS + 3 * (transfer[k] ?? 0));
      const timing = layOutSplits(rings, splitsS, 0);
      expect(listFigures(serve(timing))).toEqual(listFigures(createServiceModel(signal)(timing)));
    }
  }
});
