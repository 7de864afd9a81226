/** `greenwave status` ends early only if it knows the whole district. */
import { expect, test } from 'vitest';
import { computeChecksum, entryOf } from '../../../machines/cluster/membership/monitor-ring.ts';
import type { InboundMessage } from '../../../protocol/district/events/event.ts';
import { ReceivedStatuses } from '../../../runtime/district/operator/received-statuses.ts';
import { isSurveyComplete } from '../../../runtime/district/operator/survey-completion.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';

const district = createDistrict(2);
const viewOf = (...nodes: string[]) => computeChecksum(nodes.map((node) => entryOf(node, 1)));

/** Returns the announcement, the heartbeat and the report of a node. */
const speak = (from: string, fields: object = {}): object[] =>
  ['membership.announce', 'detector.beat', 'node.alarms'].map((type) => ({
    ...{ type, from, at: 0, incarnation: 1, group: 'g', district: district.name },
    ...{ phase: 'member', leader: 'n1', term: 1, view: viewOf('n2'), alarms: [] },
    ...fields,
  }));
const healthy = [...speak('n1'), ...speak('n2')];

test.each<[string, object[], boolean]>([
  ['all nodes have reported', healthy, true],
  ['a node of the file is silent', speak('n1', { view: viewOf() }), false],
  ['a report is missing', healthy.slice(0, -1), false],
  ['a node follows another leader', [...speak('n1'), ...speak('n2', { leader: 'n2' })], false],
  ['a node is in another cluster', [...speak('n1'), ...speak('n2', { group: 'h' })], false],
  ['another district is heard', [...healthy, ...speak('m1', { district: 'other' })], false],
  [
    'the leader sees a further node',
    [...healthy, ...speak('n1', { view: viewOf('n2', 'n3') })],
    false,
  ],
  [
    'a member that the file does not list is stopped',
    [...healthy, ...speak('n1', { quorum: { voters: [], stopped: ['n3'] } })],
    false,
  ],
])('the survey is judged rightly if %s', (_, messages, isComplete) => {
  const received = new ReceivedStatuses();
  for (const message of messages) received.record(message as InboundMessage);
  expect(isSurveyComplete(received, district)).toBe(isComplete);
});
