/** Tests that a call at a shared intersection is served only by the green of its own signal group. */
import { expect, test } from 'vitest';
import { trackCalls } from '../../../runtime/district/operator/preemption-tracking.ts';
import { requestPriority } from '../../../runtime/district/operator/transit-priority.ts';
import { createLampDistrict } from '../../../tools/bench/lamp-district.ts';

const { intersections } = createLampDistrict({ name: 'd', port: 1, shared: 1, singleNode: 0 });
const call = { id: 'call', intersection: 's1', group: 'a', afterS: 0, arrivalS: 0, forS: 60 };

const createSession = () => {
  const listeners: ((status: object) => void)[] = [];
  const members = ['s1a', 's1b', 's1c'].map((node) => ({ node, intersection: intersections[0] }));
  const session = {
    client: {
      state: () => ({ members }),
      onCommit: () => {},
      onLampStatus: (listener: (status: object) => void) => listeners.push(listener),
    },
    nodeOfGroup: (id: string, group: string) => `${id}${group}`,
    prepareEntries: () => ({ readCommit: () => ({ index: 1, commitMs: 1 }) }),
  };
  const light = (from: string) => {
    for (const listener of listeners) listener({ moment: 'lit', call: call.id, from });
  };
  return { session: session as never, light };
};

test('another signal group of the stage does not serve a preemption or a priority call', () => {
  const { session, light } = createSession();
  const preemption = trackCalls(session, [call]);
  const priority = requestPriority(session, call);
  const readGreens = () => [preemption.result()[0]?.greenMs, priority.result().greenMs];
  light('s1c');
  expect(readGreens()).toEqual([null, null]);
  light('s1a');
  expect(readGreens()).toEqual([expect.any(Number), expect.any(Number)]);
});
