/**
 * Opens, restarts and damages stores with the installed package given as the argument, also in
 * folders with spaces and accents. `check-package.ts` runs this under Wine, where Vitest cannot run.
 */
import assert from 'node:assert/strict';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Greenwave from '../../library/greenwave.ts';
import { logKey } from '../../machines/cluster/consensus/log.ts';

const entryPoint = pathToFileURL(resolve(process.argv[2] ?? '', 'dist/index.js')).href;
const { joinCluster, openLevelStore }: typeof Greenwave = await import(entryPoint);

const ELECTION_TIMEOUT_MS = 60_000;
const ENTRY = { term: 1, command: { kind: 'term.open', leader: 'n1' } };

/** Under Wine, `process.stdout` cannot be opened on a Linux file descriptor. */
const print = (text: string) => writeSync(1, `${text}\n`);

const readStore = async (data: string) => {
  const reports: string[] = [];
  const store = await openLevelStore(data, (message) => reports.push(message));
  await store.close();
  return { ...store, reports };
};

/** Creates a store whose entry is in a table, and returns its id. */
const createStore = async (data: string): Promise<string> => {
  const store = await openLevelStore(data, print);
  const puts = [{ key: logKey(1), value: ENTRY }];
  await new Promise<void>((done) => store.write({ puts, removes: [] }, done));
  await store.close();
  await readStore(data);
  return store.id;
};

const assertIntact = async (data: string, id: string): Promise<void> => {
  const store = await readStore(data);
  assert.deepEqual([store.reports, store.id, store.recovered.log.entries], [[], id, [ENTRY]]);
};

const findFile = (data: string, pattern: RegExp): string =>
  join(data, readdirSync(data).find((name) => pattern.test(name)) ?? 'none');

const zero = (file: string) => writeFileSync(file, Buffer.alloc(50));
/** The first key becomes so short that LevelDB would fail an assertion. */
const shortenKey = (file: string) => writeFileSync(file, readFileSync(file).fill(3, 1, 3));

const DAMAGE: Readonly<Record<string, readonly [RegExp, (file: string) => void]>> = {
  'a missing manifest': [/^MANIFEST/, rmSync],
  'a manifest of zeros': [/^MANIFEST/, zero],
  'a missing CURRENT': [/^CURRENT/, rmSync],
  'a missing table': [/\.ldb$/, rmSync],
  'half a table': [/\.ldb$/, (file) => truncateSync(file, 100)],
  'a corrupt table': [/\.ldb$/, shortenKey],
  'a missing log': [/\.log$/, rmSync],
  'an empty log': [/\.log$/, (file) => truncateSync(file)],
};

const checkDamage = async (data: string, [pattern, edit]: (typeof DAMAGE)[string]) => {
  await createStore(data);
  edit(findFile(data, pattern));
  const [first, second] = [await readStore(data), await readStore(data)];
  assert.match(first.reports.join(), /is corrupt .* and was moved/);
  assert.deepEqual([first.recovered.loss, second.id], ['damagedStore', first.id]);
};

/** Returns the term in which a lone member leads. */
const lead = async (data: string): Promise<number> => {
  const errors: string[] = [];
  let onElected = (_: number) => {};
  const elected = new Promise<number>((done, fail) => {
    onElected = done;
    setTimeout(() => fail(new Error(`no leader: ${errors}`)), ELECTION_TIMEOUT_MS).unref();
  });
  const member = await joinCluster({
    cluster: 'store-checks',
    id: 'w1',
    data,
    onError: (message) => errors.push(message),
    onEvent: (event) => event.type === 'election.elected' && onElected(event.term),
  });
  const term = await elected.finally(() => member.stop());
  assert.deepEqual(errors, []);
  return term;
};

const CHECKS: Readonly<Record<string, (data: string) => Promise<void>>> = {
  'a store opens five times': async (data) => {
    const id = await createStore(data);
    for (let count = 0; count < 3; count += 1) await assertIntact(data, id);
  },
  'an open store is refused': async (data) => {
    const store = await openLevelStore(data, print);
    await assert.rejects(readStore(data), /another process is using it/);
    await store.close();
  },
  'a store that cannot be read is not replaced': async (data) => {
    const id = await createStore(data);
    const table = findFile(data, /\.ldb$/);
    renameSync(table, `${table}.away`);
    mkdirSync(table);
    assert.equal((await readStore(data)).recovered.loss, 'unreadableStore');
    rmSync(table, { recursive: true });
    renameSync(`${table}.away`, table);
    await assertIntact(data, id);
  },
  'a member leads in a higher term after each restart': async (data) => {
    const [first, second, third] = [await lead(data), await lead(data), await lead(data)];
    assert.ok(first < second && second < third, `terms ${[first, second, third]}`);
  },
  ...Object.fromEntries(
    Object.entries(DAMAGE).map(([name, damage]) => [
      `a store with ${name} is replaced`,
      (data: string) => checkDamage(data, damage),
    ]),
  ),
};

for (const folder of ['with a space', 'José Müller 信号']) {
  mkdirSync(folder);
  // The copy that an opening verifies is in the user's profile, which may have such a name too.
  process.env['TEMP'] = resolve(folder);
  for (const [k, [claim, check]] of Object.entries(CHECKS).entries()) {
    try {
      await check(resolve(folder, `store ${k}`));
      print(`ok: ${folder}: ${claim}`);
    } catch (error) {
      print(`not ok: ${folder}: ${claim}: ${error}`);
      process.exitCode = 1;
    }
  }
}
