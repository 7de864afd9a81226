/**
 * Upgrades a district with seed peers from the previous release, whose processes need every heartbeat
 * and frequent hellos. A gateway and `watch` of that release run throughout.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'vitest';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { hasNats, NatsServer } from '../e2e/city/nats.ts';
import { relaxedTiming } from '../e2e/crossroads.ts';
import { hasPreviousRelease, type Release } from '../e2e/previous-release.ts';
import { discoveryPort, type Process } from '../e2e/processes.ts';
import { nextPort } from '../ports.ts';
import { MixedDistrict } from './mixed-district.ts';

const HOSTS = [1, 2, 3];
const POLLING = { timeout: 90_000 };
/** The previous release forgets a peer that sends no hello for 20 s. */
const REST_MS = 25_000;

/** True for a line that a district at rest never writes. */
const isDisturbance = (line: JournalLine): boolean =>
  (line.kind === 'alarm' && line.standing === 'raised') ||
  (line.kind === 'fact' && /^(membership\.left|election\.(lost|elected))$/.test(line.event.type));

const readTopology = ({ lines }: Process) =>
  lines
    .flatMap((line) => (line.kind === 'fact' ? line.event : []))
    .findLast((event) => event.type === 'detector.topologyChanged')?.topology ?? 'mesh';

test.skipIf(!hasPreviousRelease() || !hasNats('an upgrade with seed peers'))(
  'a rolling upgrade with seed peers raises no false alarm, and blinds no old process',
  { timeout: 900_000 },
  async ({ expect, onTestFinished }) => {
    const district = new MixedDistrict(discoveryPort(0));
    const server = await NatsServer.open(district.sandbox);
    onTestFinished(async () => {
      await server.kill();
      await district.sandbox.clear();
    });
    district.networkOptions = ['--peers', '127.0.0.1'];
    district.sandbox.file('town.json', { ...district.file, timing: relaxedTiming });
    await district.createKeys('previous');
    for (const host of HOSTS) district.startDriver(host, 'previous');
    await Promise.all(HOSTS.map((host) => district.startNode(host, 'previous')));
    const observe = (build: Release, words: string) =>
      district.launch(build, `${words} --peers 127.0.0.1 --key-file town.key`);
    const watches = (['previous', 'current'] as const).map((build) =>
      observe(build, `watch town.json --json --page-port ${nextPort()}`),
    );
    observe('previous', `city town.json --nats ${server.url}`);

    const readThroughGateway = async () => {
      const words = `status town.json --json --nats ${server.url} --key-file town.key`;
      const command = district.launch('previous', words);
      await command.ended(POLLING.timeout);
      return JSON.parse(command.stdout || '{}');
    };
    const healthy = {
      groups: [{ view: ['n1', 'n2', 'n3'], failuresTolerated: 1 }],
      alarms: [],
    };
    /** Waits for a healthy district, checks that it stays so, and returns its leader and term. */
    const rest = async () => {
      await expect.poll(() => district.status(), POLLING).toMatchObject(healthy);
      await expect.poll(readThroughGateway, POLLING).toMatchObject(healthy);
      const processes = [...district.nodes.values(), ...watches];
      const counts = processes.map(({ lines }) => lines.length);
      await sleep(REST_MS);
      const lines = processes.flatMap((one, k) => one.lines.slice(counts[k]));
      expect(lines.filter(isDisturbance)).toEqual([]);
      expect(await readThroughGateway()).toMatchObject(healthy);
      const { leader, term } = (await district.status()).groups[0] ?? { term: 0 };
      return { leader: Number(leader?.slice(1)), term };
    };
    const listTopologies = () => [...district.nodes.values()].map(readTopology).sort();

    const before = await rest();
    const [first = 0, second = 0] = HOSTS.filter((host) => host !== before.leader);
    await district.upgrade(first, { withDriver: false });
    await district.upgrade(second, { withDriver: false });
    expect(await rest()).toEqual(before);
    expect(listTopologies()).toEqual(['mesh', 'mesh', 'mesh']);

    // The leader returns with the previous release, and so follows the leader of a star.
    await district.stop(before.leader, { withDriver: false });
    await district.startNode(before.leader, 'previous');
    const after = await rest();
    expect(after.term).toBe(before.term + 1);
    expect(listTopologies()).toEqual(['mesh', 'star', 'star']);

    await district.upgrade(before.leader, { withDriver: false });
    expect(await rest()).toEqual(after);
    expect(listTopologies()).toEqual(['star', 'star', 'star']);

    for (const { lines } of watches) {
      const departures = lines.flatMap((line) =>
        line.kind === 'fact' && line.event.type === 'membership.left' ? line.event.how : [],
      );
      expect(departures).toEqual(Array(4).fill('goodbye'));
    }
    const { nodes } = await district.status();
    const commit = nodes[0]?.commit;
    expect(nodes.map((one) => [one.commit, one.phi !== null])).toEqual(
      HOSTS.map((host) => [commit, host === after.leader]),
    );
    const seen = HOSTS.map((host) =>
      watches[1]?.lines.findLast((line) => line.kind === 'seen' && line.node === `n${host}`),
    );
    expect(seen).toMatchObject(HOSTS.map(() => ({ commit, leader: `n${after.leader}` })));
    expect(seen.map((line) => line && 'phi' in line)).toEqual(
      HOSTS.map((host) => host === after.leader),
    );
  },
);
