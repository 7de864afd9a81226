/** Compares the lists of children that a member derives with plain copies. */
import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import type { AnyActorRef } from 'xstate';
import { type ChildList, changeChildren } from '../../../runtime/replicated-actor/child-list.ts';
import { createRandom } from '../../../simulation/district/random.ts';

test('each version of a long list reads like a copy, also after later changes', () => {
  const random = createRandom(1, 'children');
  const versions: [ChildList, ChildList][] = [];
  const expected: Record<string, AnyActorRef> = {};
  let list: ChildList = {};
  for (let step = 0; step < 1_500; step += 1) {
    const id = `c${random.below(600)}`;
    const ref = random.below(4) > 0 ? ({ id: `${step}` } as AnyActorRef) : undefined;
    if (ref) expected[id] = ref;
    else delete expected[id];
    list = changeChildren(list, [ref ? [id, ref] : [id]]);
    expect([list[id], id in list, Object.hasOwn(list, id)]).toEqual([ref, !!ref, !!ref]);
    if (step % 250 === 0) versions.push([list, { ...expected }]);
  }
  for (const [version, copy] of versions) {
    expect(Object.entries(version)).toEqual(Object.entries(copy));
    expect(inspect(version)).toContain(inspect(copy).slice(0, 50));
  }
});
