/**
 * Tests that the web UI parses every journal line in which a simulation describes an injected
 * fault.
 */
import { expect, test } from 'vitest';
import { type FaultNote, parseFaultNote } from '../../../visualizer/model/fault-notes.ts';
import { faultFreeNetwork } from '../../../visualizer/model/network-view.ts';
import { simulateJournal } from '../simulated-journal.ts';

/**
 * Matches the journal lines of kind `note` that do not affect the state displayed in the web UI.
 */
const UNDRAWN = /^disk of /;

const journal = await simulateJournal(4, 20_000, (city) => {
  const sides = [['n1', 'n2'], ['n3']];
  city.at(1_000, () => city.cut('n1', 'n2'));
  city.at(1_100, () => city.mend('n1', 'n2'));
  city.at(1_150, () => city.delay('n1', 'n2', 300));
  city.at(1_200, () => city.partition(sides));
  city.at(1_300, () => city.reunite(sides));
  city.at(1_400, () => city.weather({ lossRatio: 0.2, latencyMsMax: 40 }));
  city.at(1_500, () => city.drift('n1', 100));
  city.at(1_600, () => city.slow('n1', 3));
  city.at(6_000, () => city.stall('n1', 500));
  city.at(7_000, () => city.suspend('n2', 500));
  city.at(8_000, () => city.kill('n3'));
  city.at(9_000, () => city.restart('n3', { wipe: true }));
  city.at(10_000, () => city.kill('n4', { silent: true }));
  city.at(11_000, () => city.restart('n4'));
  city.at(15_000, () => city.stop('n4'));
  city.at(16_000, () => city.heal());
});
const notes = journal.lines.flatMap((line) =>
  line.kind === 'error' && line.node === 'city' ? [line.message] : [],
);

test('every fault note of a simulation is parsed, except notes that do not affect the view', () => {
  expect(notes.length).toBeGreaterThan(15);
  const unparsed = notes.filter((note) => !parseFaultNote(note) && !UNDRAWN.test(note));
  expect(unparsed).toEqual([]);
  expect(new Set(notes.map((note) => parseFaultNote(note)?.kind))).toContain('stalled');
});

test('fault notes keep the wording used in recordings from release 0.1', () => {
  expect(notes).toEqual(
    expect.arrayContaining([
      'cut n1 → n2',
      'mend n1 → n2',
      'slow n1 → n2 by 300 ms',
      'partition n1+n2 | n3',
      'reunite',
      'network {"lossRatio":0.2,"latencyMsMax":40}',
      'clock of n1 drifts by 100 ppm',
      'stall n1 for 500 ms',
      'suspend the host of n2 for 500 ms',
      'kill n3',
      'start n3 with an empty disk',
      'kill n4, host and all',
      'start n4',
      'stop n4',
      'heal',
    ]),
  );
});

const applyNotes = (...messages: string[]) =>
  messages.reduce((network, message) => {
    const note = parseFaultNote(message) as Extract<FaultNote, { kind: 'network' }>;
    return note.change(network);
  }, faultFreeNetwork);

test.each([
  ['a cut', ['cut n1 → n2'], { cuts: [['n1', 'n2']] }],
  ['a restored cut', ['cut n1 → n2', 'mend n1 → n2'], {}],
  ['a repeated cut', ['cut a → b', 'cut a → b'], { cuts: [['a', 'b']] }],
  ['a slow link', ['slow n1 → n2 by 300 ms'], { slow: [['n1', 'n2', 300]] }],
  ['a restored slow link', ['slow a → b by 9 ms', 'slow a → b by 0 ms'], {}],
  ['a partition', ['partition n1+n2 | n3'], { sides: [['n1', 'n2'], ['n3']] }],
  ['an ended partition', ['partition n1', 'reunite'], {}],
  ['healing all faults', ['partition n1', 'cut a → b', 'slow a → b by 9 ms', 'heal'], {}],
  ['loss', ['network {"lossRatio":0.2}'], { lossRatio: 0.2 }],
  ['delay', ['network {"latencyMsMax":40}'], { latencyMsMax: 40 }],
] as const)('the notes for %s update the network view', (_, messages, expected) => {
  expect(applyNotes(...messages)).toEqual({ ...faultFreeNetwork, ...expected });
});
