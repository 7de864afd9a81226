/** Tests that a node enters fail-safe and reports the reason when one of its components fails. */
import { describe, expect, test } from 'vitest';
import { createActor } from 'xstate';
import { createNode } from '../../actors/district/node/node.ts';
import { storageActor, volatileStore } from '../../actors/io/storage.ts';
import { ConfigError } from '../../protocol/assert.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { createDistrictConfig, TestDistrict } from './test-district.ts';

describe('component failures', () => {
  test('if the store fails, the node enters fail-safe, reports the reason and sends nothing more', async () => {
    const town = new TestDistrict(1);
    const broken = {
      ...volatileStore({ id: 's', incarnation: 1 }),
      write: () => {
        throw new Error('no space left on device');
      },
    };
    const { node, lines, failures } = await town.open('n1', { store: broken });
    await town.advance(20_000);
    expect(failures).toEqual([expect.stringContaining('no space left on device')]);
    const errors = lines.filter(({ kind }) => kind === 'error');
    expect(errors).toMatchObject([{ message: expect.stringContaining('no space left') }]);
    const states = lines.filter((line) => line.kind === 'state' && line.machine === 'node');
    expect(states.at(-1)).toMatchObject({ value: 'failSafe' });
    expect(node.getSnapshot('phases')).toBeUndefined();
    const until = lines.length;
    await town.advance(20_000);
    expect(lines).toHaveLength(until);
  });

  test('a store receives no further requests after a reset', async () => {
    const clock = new VirtualClock();
    const requests: string[] = [];
    const store = {
      ...volatileStore({ id: 's', incarnation: 1 }),
      write: () => void requests.push('write'),
      reset: () => void requests.push('reset'),
    };
    const actor = createActor(storageActor(store, clock, () => {})).start();
    const write = { type: 'storage.write' as const, owner: 'election', ticket: 1, puts: [] };
    actor.send({ ...write, removes: [], at: clock.now() });
    actor.send({ ...write, type: 'storage.reset', owner: 'merge', at: clock.now() });
    actor.send({ ...write, removes: [], at: clock.now() });
    expect(requests).toEqual(['write', 'reset']);
  });

  test('if the lamp driver connection fails, the node enters fail-safe and closes the connection', async () => {
    const town = new TestDistrict(1);
    const closed: string[] = [];
    const { failures } = await town.open('n1', {
      lamps: (who, handlers) => {
        town.clock.setTimeout(() => {
          handlers.ready({ boundMs: 0 });
          handlers.shown({ a: 'red', b: 'red' });
        }, 1);
        return {
          show: () => {
            throw new Error('broken pipe');
          },
          leave: () => {},
          close: () => closed.push(who.node),
        };
      },
    });
    await town.advance(10_000);
    expect(failures).toEqual([expect.stringContaining('broken pipe')]);
    expect(closed).toEqual(['n1']);
  });

  test('if the transport fails, the node enters fail-safe and closes its port', async () => {
    const town = new TestDistrict(1);
    const closed: string[] = [];
    const port = {
      address: { host: '10.0.0.1', port: 6000 },
      sendAll: () => {
        throw new Error('no buffer space');
      },
      sendOne: () => {},
      close: async () => void closed.push('n1'),
    };
    const { failures } = await town.open('n1', { transport: { open: async () => port } });
    await town.advance(10_000);
    expect(failures).toEqual([expect.stringContaining('no buffer space')]);
    expect(closed).toEqual(['n1']);
  });

  test('a failed component does not prevent a clean shutdown', async () => {
    const town = new TestDistrict(1);
    const { node, failures } = await town.open('n1', {
      lamps: () => {
        throw new Error('no such cabinet');
      },
    });
    expect(failures).toEqual([expect.stringContaining('no such cabinet')]);
    let isStopped = false;
    void node.stop().then(() => {
      isStopped = true;
    });
    await town.advance(2000);
    expect(isStopped).toBe(true);
  });
});

describe('node id validation', () => {
  const options = {
    district: createDistrictConfig(2),
    store: volatileStore({ id: 's', incarnation: 1 }),
    transport: { open: () => Promise.reject(new Error('never opened')) },
    lamps: () => {
      throw new Error('never opened');
    },
  };

  test.each(['*', '', 'n'.repeat(65), 'n9'])('rejects the id %j before anything starts', (id) => {
    expect(() => createNode({ ...options, id })).toThrow(ConfigError);
  });

  test('accepts an observer whose id is not assigned to an intersection', () => {
    expect(() => createNode({ ...options, id: 'n9', isObserver: true })).not.toThrow();
  });
});

describe('stopping a node', () => {
  test('sends a goodbye message, so that peers do not have to wait for a timeout', async () => {
    const town = new TestDistrict(3);
    const nodes = [await town.open('n1'), await town.open('n2'), await town.open('n3')];
    await town.advance(10_000);
    let isStopped = false;
    void nodes[2]?.node.stop().then(() => {
      isStopped = true;
    });
    await town.advance(2000);
    expect(isStopped).toBe(true);
    for (const { lines } of nodes.slice(0, 2)) {
      const left = lines.flatMap((line) =>
        line.kind === 'fact' && line.event.type === 'membership.left' ? [line.event] : [],
      );
      expect(left).toMatchObject([{ peer: 'n3', how: 'goodbye' }]);
    }
    await town.advance(60_000);
    expect(town.safetyChecker.verdict().unsafe).toEqual([]);
  });

  test('can be requested twice', async () => {
    const town = new TestDistrict(1);
    const { node } = await town.open('n1');
    await town.advance(5000);
    let stops = 0;
    for (let time = 0; time < 2; time += 1) {
      void node.stop().then(() => {
        stops += 1;
      });
    }
    await town.advance(4000);
    expect(stops).toBe(2);
  });
});
