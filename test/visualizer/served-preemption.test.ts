/** Tests which preemptions the web UI offers to cancel. */
import { expect, test } from 'vitest';
import { describeServedCall } from '../../visualizer/server/query-handlers.ts';

const contact = { id: 'local:EW', group: 'EW' };
const call = { id: 'engine', group: 'NS' };

test.each([
  ['a cabinet’s contact', contact, [], { group: 'EW', source: 'cabinet' }],
  ['a contact beside a committed call', contact, [call], { group: 'EW', source: 'cabinet' }],
  ['a committed call', call, [call], { group: 'NS', source: 'district' }],
  ['a committed call without a report', undefined, [call], { source: 'district' }],
  ['a call that has just been cleared', call, [], { group: 'NS' }],
])('finds the source of %s', (_, reported, committed, answer) => {
  expect(describeServedCall(reported, committed)).toEqual(answer);
});
