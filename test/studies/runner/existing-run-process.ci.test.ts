/** The existing program runs in a worker process, which must not outlive a failed run. */
import { expect, test } from 'vitest';
import type { StudyFigures } from '../../../studies/comparison/study-run.ts';
import { compareWithExisting } from '../../../studies/runner/existing-run.ts';

const RUN = { file: 'missing.sumocfg', options: {} };

test.each([true, false])(
  'a baseline that cannot run is only reported (end: %s)',
  async (hasEnd) => {
    const outcome = { meanDelayS: 10 } as StudyFigures;
    const own = { outcome: Promise.resolve(outcome), controlledLights: [], hasEnd };
    expect(await compareWithExisting(RUN, own)).toEqual({
      outcome,
      notCompared: expect.stringMatching(/could not be run.*missing/),
    });
  },
);

test.each([true, false])('a failed run rejects with its own error (end: %s)', async (hasEnd) => {
  const own = { outcome: Promise.reject(new Error('no SUMO')), controlledLights: [], hasEnd };
  await expect(compareWithExisting(RUN, own)).rejects.toThrow('no SUMO');
});
