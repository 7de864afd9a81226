/** Tests the table that `greenwave inputs` shows in a terminal. */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { ChannelTable } from '../../../cli/output/inputs-view.ts';
import { readTable } from './fixtures.ts';

test('the live view shows the state, the count and the failure of each channel', () => {
  const entries = ['N_0', 'N_1', 'S_0'].map((lane, input) => ({
    kind: 'loop',
    lane,
    source: 'io',
    input,
  }));
  const wiring = readTable(entries, { io: { url: 'modbus://127.0.0.1' } });
  const [first, second] = wiring.channels;
  const table = new ChannelTable(wiring);
  for (const value of [1, 0, 1]) table.apply({ t: 1000, wiring: first!, kind: 'changed', value });
  table.apply({ t: 0, wiring: second!, kind: 'failed', fault: 'noActivity', reason: 'refused' });
  expect(table.format(6000).map(stripVTControlCharacters)).toEqual([
    'Channel       State    Count  Changed  Source',
    'stopLine N_0  on       2      5 s ago  io input 0',
    'stopLine N_1  FAILED   0      never    io input 1: refused',
    'stopLine S_0  unknown  0      never    io input 2',
  ]);
});
