/** When a member passes a fault to its application. */
import { expect, test } from 'vitest';
import {
  type Fault,
  type Occurrences,
  recordFaults,
} from '../../../runtime/cluster-member/fault-reports.ts';

/** The seconds at which a fault of each timing is observed. It has then lasted 7.5 s already. */
type Observations = Partial<Record<Fault['timing'], readonly number[]>>;

const during = (fromS: number, toS: number) =>
  Array.from({ length: toS - fromS + 1 }, (_, k) => fromS + k);

const listReports = (
  observations: Observations,
  causeAt?: (second: number) => string,
): string[] => {
  let occurrences: Occurrences = new Map();
  return during(0, 200).flatMap((second) => {
    const faults = (['immediate', 'lasting', 'unexplained'] as const)
      .filter((timing) => observations[timing]?.includes(second))
      .map((timing) => ({
        key: timing,
        timing,
        cause: causeAt?.(second) ?? timing,
        message: `${causeAt?.(second) ?? timing} ${second}`,
      }));
    const result = recordFaults(occurrences, faults, second * 1000);
    ({ occurrences } = result);
    return result.messages;
  });
};

test.each<[string, Observations, string[]]>([
  ['a brief fault is not reported', { lasting: during(0, 22) }, []],
  ['a lasting fault is reported once', { lasting: during(0, 200) }, ['lasting 23']],
  ['a recurring fault is reported once', { lasting: [0, 20, 40, 60, 80] }, ['lasting 40']],
  ['brief faults that are far apart are not reported', { lasting: [0, 31, 62] }, []],
  [
    'each occurrence is reported',
    { lasting: [...during(0, 40), ...during(80, 120)] },
    ['lasting 23', 'lasting 103'],
  ],
  [
    'an immediate fault is reported once per occurrence',
    { immediate: [0, 10, 50] },
    ['immediate 0', 'immediate 50'],
  ],
  [
    'a symptom is reported if nothing explains it',
    { unexplained: during(0, 60) },
    ['unexplained 23'],
  ],
  [
    'a cause replaces its symptom',
    { unexplained: during(0, 60), lasting: during(10, 50) },
    ['lasting 33'],
  ],
])('%s', (_, observations, reports) => expect(listReports(observations)).toEqual(reports));

test.each<[string, Fault['timing'], (second: number) => string, string[]]>([
  ['a new cause is reported', 'lasting', (s) => (s < 50 ? 'a' : 'b'), ['a 23', 'b 73']],
  ['a brief new cause is not', 'immediate', (s) => (s < 50 || s > 70 ? 'a' : 'b'), ['a 0']],
  ['a fault whose cause keeps changing is reported once', 'lasting', (s) => `n${s}`, ['n23 23']],
  ['a symptom has no new cause', 'unexplained', (s) => (s < 50 ? 'a' : 'b'), ['a 23']],
])('%s', (_, timing, causeAt, reports) => {
  expect(listReports({ [timing]: during(0, 200) }, causeAt)).toEqual(reports);
});
