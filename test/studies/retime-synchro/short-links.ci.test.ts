/** The analysis does not model queues that block a signal, so it avoids them and says where they may occur. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { describeOutcome } from '../../../studies/retime-synchro/output/finding.ts';
import { renderUtdfReport } from '../../../studies/retime-synchro/output/report.ts';
import { groupWarnings } from '../../../studies/retime-synchro/output/warnings.ts';
import { retime } from './street-fixture.ts';

const example = readFileSync('examples/two-signals/UTDF.csv', 'utf8');
const spaced = (distanceFt: number) => example.replaceAll('1300', `${distanceFt}`);

test.each([
  [1300, [75, 150]],
  [400, [146, 146]],
])(
  'beside a signal that needs a long cycle, %i ft away, the cycles are %j',
  (distanceFt, cyclesS) => {
    const text = spaced(distanceFt)
      .replace('MinGreen,2,,15,,8,,15,,8', 'MinGreen,2,,70,,34,,70,,34')
      .replace('DontWalk,2,,11,,17', 'DontWalk,2,,11,,57')
      .replace('PedCalls,2,,,,5', 'PedCalls,2,,,,');
    const { signals } = retime(text, { minS: 75, maxS: 150 });
    expect(signals.map(({ cycleS }) => cycleS.after)).toEqual(cyclesS);
  },
);

test('the finding asks for a verification if a link cannot store the traffic of one cycle', () => {
  expect(describeOutcome(retime(example))).not.toContain('--verify');
  const result = retime(spaced(420));
  expect(result.shortLinks).toMatchObject([{ from: '1', to: '2', name: 'EB Main Street' }]);
  expect(describeOutcome(result)).toContain('1 short link may block a signal');
});

test('a short link between signals that keep their timing needs no verification', () => {
  expect(retime(spaced(420), { minS: 30 }).shortLinks).toEqual([]);
});

test('a queue that reaches the previous signal is marked', () => {
  const result = retime(spaced(380), { minS: 200 });
  const topic = groupWarnings(result).find((one) => one.topic.includes('previous signal'));
  expect(topic?.items).toContainEqual(
    expect.stringMatching(/^Signal 1 .* WBT Main Street queues \d+ ft with room for 300 ft \(new/),
  );
  expect(renderUtdfReport(result.retiming, { title: '', command: [] })).toMatch(
    /WBT Main Street.*\d#/,
  );
});
