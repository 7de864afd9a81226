/** Runs real nodes on the stores of the releases between the first and the previous one. */
import { onTestFinished, test } from 'vitest';
import { Sandbox } from './processes.ts';
import { expectResumedFlash } from './released-stores.ts';

test.each([
  { release: '29cc434', plan: 'progression+1' },
  { release: '9f78aa0', plan: 'progression.t1.2', district: 'arterial-changed.json' },
  { release: 'b24fcc5', plan: 'progression' },
  { release: '9414486', plan: 'progression' },
  { release: 'ca671f8', plan: 'progression' },
])(
  'a district resumes from the stores of $release with its plan and its flash override',
  (stored) => {
    const sandbox = new Sandbox();
    onTestFinished(() => sandbox.clear());
    return expectResumedFlash(sandbox, stored);
  },
);
