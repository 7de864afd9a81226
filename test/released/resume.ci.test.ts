/** Starts all nodes of a simulated district on the records of the stores that releases have written. */
import { expect, test } from 'vitest';
import { replayLog } from '../../machines/district/replicated-state/log-replay.ts';
import { digestOf } from '../../protocol/digest.ts';
import { NODE_FEATURES } from '../../protocol/district/log/features.ts';
import { buildRetireCommand } from '../../protocol/district/log/roster.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { decodeRecord } from '../../runtime/store/checksummed-record.ts';
import { loadLevel } from '../../runtime/store/level-module.ts';
import type { DiskImage } from '../../simulation/district/simulated-disk.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import { findConvergenceProblem } from '../../simulation/scenarios/convergence.ts';
import { give, stateOf, wait } from '../simulation/scenarios/merges.ts';
import { releasedFile } from './releases.ts';
import { readStore, STORE_FIXTURES, unpackStores } from './stores.ts';

const locateDistrict = (fixture: string): string => {
  if (fixture === '9f78aa0') return releasedFile(fixture, 'arterial-changed.json');
  if (fixture.includes('upgraded')) return releasedFile('9a29bca', 'arterial.json');
  if (fixture.includes('/')) return releasedFile('3d23667', 'town.json');
  return releasedFile(fixture, 'arterial.json');
};

const readImage = async (directory: string): Promise<DiskImage> => {
  const { id, incarnation } = await readStore(directory);
  const database = new (await loadLevel())<string, string>(directory);
  const records = await database.iterator().all();
  await database.close();
  const content = new Map(records.map(([key, text]) => [key, decodeRecord(text)?.value]));
  return { storeId: id, incarnation, content };
};

test.each(STORE_FIXTURES)(
  'the district of %s keeps its plan and orders, gets registers and commits a new order',
  async (fixture) => {
    const stores = unpackStores(fixture);
    const { log, group } = (await readStore(stores.get('n2') ?? '')).recovered;
    const stored = replayLog(log, group?.voters).state;
    const darkLamps = new Set<string>();
    const city = createSimulation({
      seed: 1,
      district: readDistrict(locateDistrict(fixture)),
      shown: ({ intersection, lamps }) => {
        if (Object.values(lamps).every((lamp) => lamp === 'dark')) darkLamps.add(intersection);
      },
    });
    for (const [node, directory] of stores)
      city.node(node).disk.restore(await readImage(directory));
    const roster = stored.members.map(({ node }) => node);
    const nodes = roster.filter((node) => stores.has(node));
    city.start(nodes);
    await wait(city, 15_000);

    // A member of another implementation has suspended the registers, until it is retired.
    if (roster.includes('py')) {
      expect(stateOf(city, 'n2').registers).toBeUndefined();
      await give(city, 'n2', buildRetireCommand(stored, { nodes: ['py'], intersections: [] }));
    }
    const resumed = stateOf(city, 'n2');
    expect(resumed.members.map(({ node, store, features }) => [node, store, features])).toEqual(
      nodes.map((node) => [
        node,
        stored.members.find((one) => one.node === node)?.store,
        NODE_FEATURES,
      ]),
    );
    expect(resumed.registers).toBeDefined();
    expect(resumed.plan).toEqual(stored.plan);
    expect(resumed.orders).toEqual(stored.orders);

    expect(darkLamps).not.toContain('a2');
    await give(city, 'n2', { kind: 'order.give', intersection: 'a2', order: 'dark' });
    await wait(city, 30_000);
    expect(darkLamps).toContain('a2');
    expect(findConvergenceProblem(city)).toBeUndefined();
    expect(new Set(nodes.map((node) => digestOf(stateOf(city, node)))).size).toBe(1);
  },
);
