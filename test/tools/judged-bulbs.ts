/** Imports a Synchro file, runs every `step`th controller and judges its bulbs. */
import type { NumberedIntersection } from '../../protocol/district/district.ts';
import { judgeBulbs, readRows } from '../../tools/synchro/bulb-judge.ts';
import { recordBulbs } from '../../tools/synchro/bulb-recording.ts';
import { importNode } from '../formats/synchro/utdf-fixture.ts';

export const judge = async (text: string, edit = (one: NumberedIntersection) => one, step = 1) => {
  const [{ district }, rows] = [importNode(text), readRows(text)];
  const sample = district.intersections.filter((_, k) => k % step === 0);
  const result = {
    controllers: sample.length,
    ambers: 0,
    violations: [] as string[],
  };
  for (const intersection of sample.map(edit)) {
    const { changes, problems } = await recordBulbs(district, intersection);
    const { ambers, violations } = judgeBulbs(rows, intersection, changes);
    result.ambers += ambers;
    result.violations.push(
      ...[...problems, ...violations].map((one) => `${intersection.id}: ${one}`),
    );
  }
  return result;
};
