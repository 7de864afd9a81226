/**
 * Tests in virtual time that announcements and key reports are rare in a district with seed peers,
 * and that a long rest delays nothing which depends on them.
 */
import { expect, test, vi } from 'vitest';
import { decode } from '../../protocol/district/events/codec.ts';
import { createNode } from '../../runtime/district/create-node.ts';
import type { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import type { Transport } from '../../transport/transport.ts';
import { TestRoot } from '../runtime/keys/test-root.ts';
import { TestDistrict, type TestNode, type TestNodeOptions } from './test-district.ts';

const REST_MS = 24_000;
const EPOCH_MS = Date.UTC(2026, 0, 1);

class QuietDistrict extends TestDistrict {
  readonly root = new TestRoot('town');
  readonly #hasKeys: boolean;
  readonly ids: string[];
  readonly nodes = new Map<string, TestNode>();
  readonly keyrings = new Map<string, Keyring>();
  readonly clockErrorsMs = new Map<string, number>();
  received: { to: string; from: string; type: string; bytes: number }[] = [];

  /** Signatures take most of a test's time, so only the tests of keys use them. */
  constructor(count: number, { hasKeys = false } = {}) {
    super(count, 1, { isUnicast: true });
    this.#hasKeys = hasKeys;
    this.ids = Array.from({ length: count }, (_, k) => `n${k + 1}`);
  }

  async start(id: string, options: TestNodeOptions & { role?: 'person' } = {}) {
    const { role = options.isObserver ? 'gateway' : 'board' } = options;
    const seal = this.root.createKeyring(id, { role });
    const wall = () => EPOCH_MS + this.clock.now() + (this.clockErrorsMs.get(id) ?? 0);
    const inner = this.network.transport(id);
    const transport: Transport = {
      open: (handlers) =>
        inner.open({
          ...handlers,
          heard: (bytes, origin) => {
            const decoded = decode(bytes);
            const { from = '', type = 'grant' } = 'message' in decoded ? decoded.message : {};
            this.received.push({ to: id, from, type, bytes: bytes.length });
            handlers.heard(bytes, origin);
          },
        }),
    };
    const create: typeof createNode = (node) =>
      createNode({ ...node, wall, ...(this.#hasKeys && { seal }) });
    const node = await this.open(id, { ...options, transport, create });
    this.keyrings.set(id, seal);
    this.nodes.set(id, node);
    return node;
  }

  async rest(options: TestNodeOptions = {}): Promise<this> {
    for (const id of this.ids) await this.start(id, options);
    await this.advance(this.#hasKeys ? REST_MS / 2 : REST_MS);
    this.received = [];
    return this;
  }

  get followers(): string[] {
    const leader = this.nodes.get('n1')?.node.getSnapshot('election')?.context.leader;
    return this.ids.filter((id) => id !== leader);
  }

  countPeers(id: string): number | undefined {
    return this.nodes.get(id)?.node.getSnapshot('membership')?.context.view.length;
  }

  isRevokedAt(id: string): boolean {
    const { holders = [] } = this.keyrings.get(id)?.registry ?? {};
    return holders.some(({ name, isRevoked }) => name === 'laptop' && isRevoked);
  }
}

test('nodes at rest repeat no key report and no grant, also to an observer', async () => {
  const town = new QuietDistrict(3, { hasKeys: true });
  await town.start('watch', { isObserver: true });
  await town.rest();
  await town.advance(6_000);
  const isAboutKeys = ({ type }: { type: string }) => type === 'keys.report' || type === 'grant';
  expect(town.received.filter(isAboutKeys)).toEqual([]);
});

test('members at rest send each other no announcement for a minute, and keep their views', async () => {
  const town = await new QuietDistrict(5).rest();
  await town.advance(60_000);
  expect(town.received.filter(({ type }) => type === 'membership.announce')).toEqual([]);
  expect(town.ids.map((id) => town.countPeers(id))).toEqual([4, 4, 4, 4, 4]);
});

test.each([
  ['a follower', 500],
  ['a follower', 16_000],
  ['a gateway', 16_000],
])('%s that was cut off for %i ms has a revocation within 2.5 s', async (kind, outageMs) => {
  const town = new QuietDistrict(3, { hasKeys: true });
  await town.start('gateway', { isObserver: true });
  await town.rest();
  const [follower = '', first = ''] = town.followers;
  const cutOff = kind === 'a gateway' ? 'gateway' : follower;
  town.network.isolate(cutOff);
  const records = [town.root.grant('laptop', { role: 'person' }), town.root.revoke('laptop')];
  town.keyrings.get(first)?.registry.add(records);
  await town.advance(outageMs);
  expect([...town.nodes.keys()].filter((id) => !town.isRevokedAt(id))).toEqual([cutOff]);
  town.network.heal();
  await town.advance(2_500);
  expect(town.isRevokedAt(cutOff)).toBe(true);
});

test('a long partition heals within one announcement interval', async () => {
  const town = await new QuietDistrict(5).rest();
  town.network.partition([town.followers.slice(0, 2)]);
  await town.advance(REST_MS);
  town.network.heal();
  await town.advance(5_000);
  expect(town.ids.map((id) => town.countPeers(id))).toEqual([4, 4, 4, 4, 4]);
});

test('two clusters that have rested apart merge after the next announcement', async () => {
  const town = new QuietDistrict(4);
  Object.assign(town.district, { expect: 2 });
  for (const id of town.ids) town.network.transport(id);
  town.network.partition([['n1', 'n2']]);
  const yielded = vi.fn();
  await town.rest({ yielded });
  town.network.heal();
  await town.advance(6_000);
  expect(yielded).toHaveBeenCalled();
});

test('a restarted node and a new observer find everybody within 2 s', async () => {
  const town = await new QuietDistrict(5).rest();
  const [restarted = ''] = town.followers;
  town.nodes.get(restarted)?.node.kill();
  await town.advance(10_000);
  await town.start(restarted, { incarnation: 2 });
  await town.start('command', { isObserver: true });
  await town.advance(2_000);
  expect([...town.ids, 'command'].map((id) => town.countPeers(id))).toEqual([4, 4, 4, 4, 4, 5]);
});

test('a command at 96 kbit/s and 100 ms each way has the state within 3 s', async () => {
  const town = await new QuietDistrict(6, { hasKeys: true }).rest();
  town.network.limit('laptop', { kbitPerS: 96, bufferBytes: 64_000 });
  for (const id of town.ids) {
    town.network.delay('laptop', id, 100);
    town.network.delay(id, 'laptop', 100);
  }
  // The hellos, which are not simulated, bring the grants.
  const grants = town.ids.map((id) => town.root.grant(id, { role: 'board' }));
  const laptop = town.root.grant('laptop', { role: 'person' });
  town.keyrings.get('n1')?.registry.add([laptop]);
  await town.advance(1_000);
  town.received = [];
  const { node } = await town.start('laptop', { isObserver: true, role: 'person' });
  town.keyrings.get('laptop')?.registry.add(grants);
  const hasState = () => node.getSnapshot('replica')?.context.state.members.length === 6;
  let elapsedMs = 0;
  for (; !hasState() && elapsedMs < 10_000; elapsedMs += 100) await town.advance(100);
  expect(elapsedMs).toBeLessThan(3_000);
  const announcements = town.received.filter(
    ({ to, type }) => to === 'laptop' && type === 'membership.announce',
  );
  expect(announcements.length).toBeLessThan(2 * 6);
});

test('every member learns within a second that a follower’s clock has been set', async () => {
  const town = await new QuietDistrict(5).rest();
  const [follower = ''] = town.followers;
  town.clockErrorsMs.set(follower, 3_600_000);
  await town.advance(1_000);
  const announcements = town.received.filter(
    ({ from, type }) => from === follower && type === 'membership.announce',
  );
  expect(new Set(announcements.map(({ to }) => to)).size).toBe(4);
});
