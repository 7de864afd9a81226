/** Connects the real code of an application's member to a simulated event loop, disk and network. */

import { createMember } from '../../actors/node/member.ts';
import type { MemberHost } from '../../actors/node/member-host.ts';
import type { memberMachines } from '../../machines/member.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import { withoutEchoes } from '../../transport/echo-filter.ts';
import type { Transport } from '../../transport/transport.ts';
import { compiledMemberMachines } from '../../xstate-tools/compiler/compiled-copies.ts';
import type { Disk } from '../district/simulated-disk.ts';
import type { EventLoop } from '../district/simulated-host.ts';
import type { VirtualClock } from '../district/virtual-clock.ts';

const START_WALL_MS = 1_000_000_000_000;
/** More than the longest chain of promises in the start, restart or stop of a member. */
const PROMISE_TURNS = 24;

interface Parts {
  readonly clock: VirtualClock;
  readonly loop: EventLoop;
  readonly disk: Disk;
  readonly transport: Transport;
  /** False for a member whose store is in memory. */
  readonly hasData: boolean;
  readonly seal?: MessageAuthenticator | undefined;
  readonly machines?: typeof memberMachines;
}

export const createMemberHost = ({
  clock,
  loop,
  disk,
  hasData,
  seal,
  ...parts
}: Parts): MemberHost => {
  const wall = () => START_WALL_MS + clock.now();
  const transport: Transport = {
    open: (handlers) =>
      parts.transport.open({
        heard: (bytes, origin) => loop.enqueue(() => handlers.heard(bytes, origin)),
        lost: (to, why) => loop.enqueue(() => handlers.lost(to, why)),
        troubled: (message) => loop.enqueue(() => handlers.troubled(message)),
      }),
  };
  return {
    clock: loop,
    wall,
    openStore: async (previous) => {
      const known = previous?.supersededBy;
      // A store in memory survives only the restarts that reset it.
      if (!hasData && known !== undefined) disk.settle({ wipe: true });
      const store = disk.open(loop.enqueue, () => {}, { wallMs: wall(), known });
      return hasData ? store : { ...store, isVolatile: true };
    },
    openOrigin: () => disk.openOrigin(),
    createNode: ({ suspension: _, ...options }) =>
      createMember(
        { ...options, transport: withoutEchoes(transport), wall, seal },
        parts.machines ?? compiledMemberMachines(),
      ),
  };
};

/**
 * Advances time by `ms`, or until the condition holds, and returns whether it does. Promises settle
 * after each timer, because members start and stop asynchronously.
 */
export const runMembers = async (
  clock: VirtualClock,
  ms: number,
  until: () => boolean,
): Promise<boolean> => {
  const endMs = clock.now() + ms;
  do {
    for (let turn = 0; turn < PROMISE_TURNS; turn += 1) await undefined;
    if (until()) return true;
  } while (clock.step(endMs));
  return false;
};
