/**
 * One member of a replicated actor, as an application runs it. Like the Go programs in `peers`, it
 * reads load requests from standard input, and prints JSON lines.
 */
import { createInterface } from 'node:readline';
import { type AnyStateMachine, assign, createActor, setup, spawnChild } from 'xstate';
import { commit, replicate } from '../../library/cluster.ts';
import type { LoadResult } from './processes/measured-cluster.ts';

export interface ActorMemberOptions {
  readonly id: string;
  readonly data: string;
  readonly expect: number;
  readonly port: number;
  /** If true, the members use the user's default key, and so TLS. */
  readonly hasKeys: boolean;
  /** How many values the state holds. Each event replaces one of them. */
  readonly valueCount: number;
  /** If given, each event goes to a random child instead, and replaces its value of this size. */
  readonly childBytes?: number;
}

export type ActorReport =
  | { readonly kind: 'leader'; readonly leader: string | null }
  | { readonly kind: 'voting' }
  | ({ readonly kind: 'loaded' } & LoadResult);

/** The size of a value in `peers/load.go`. */
const VALUE_BYTES = 256;

const { port, valueCount, hasKeys, childBytes, ...member }: ActorMemberOptions = JSON.parse(
  process.argv[2] ?? '{}',
);
const report = (line: ActorReport) => process.stdout.write(`${JSON.stringify(line)}\n`);
const formatValue = (serial: number) =>
  `${member.id} ${serial}`.padEnd(childBytes ?? VALUE_BYTES, '.');

const machine = setup({
  types: {} as {
    context: { values: readonly string[] };
    events: { type: 'put'; key: number; value: string };
  },
}).createMachine({
  context: { values: Array.from({ length: valueCount }, () => formatValue(0)) },
  on: {
    put: {
      actions: assign({
        values: ({ context, event }) => context.values.with(event.key, event.value),
      }),
    },
  },
});

const parent = setup({ actors: { machine } }).createMachine({
  on: { spawn: { actions: spawnChild('machine', { id: ({ event }) => event['id'] }) } },
});

const keys = hasKeys ? {} : { insecure: true as const };
const input = { ...member, ...keys, cluster: 'bench', discovery: { port } };
const actor = createActor(replicate<AnyStateMachine>(childBytes ? parent : machine), { input });
let reportedLeader: string | null = null;
let hasVoted = false;
actor.subscribe(({ replication: { leader, revision, isVoter } }) => {
  if (isVoter && !hasVoted) report({ kind: 'voting' });
  hasVoted ||= isVoter;
  if (revision === 0 || leader === reportedLeader) return;
  reportedLeader = leader;
  report({ kind: 'leader', leader });
});
actor.start();

let serial = 0;

let childIds: string[] = [];

const put = () => {
  const id = childIds[Math.floor(Math.random() * childIds.length)];
  const receiver = id === undefined ? actor : actor.getSnapshot().children[id];
  return commit(receiver, { type: 'put', key: serial % valueCount, value: formatValue(serial) });
};

const spawn = () => commit(actor, { type: 'spawn', id: crypto.randomUUID() });

/** Keeps `inFlight` events outstanding until `count` events are committed. */
const runLoad = async (
  count: number,
  inFlight: number,
  send: () => Promise<unknown>,
): Promise<LoadResult> => {
  const latenciesMs: number[] = [];
  const last = serial + count;
  const runClient = async () => {
    while (serial < last) {
      serial += 1;
      const sentMs = performance.now();
      await send();
      latenciesMs.push(performance.now() - sentMs);
    }
  };
  const startMs = performance.now();
  await Promise.all(Array.from({ length: inFlight }, runClient));
  return { seconds: (performance.now() - startMs) / 1000, latenciesMs };
};

for await (const line of createInterface({ input: process.stdin })) {
  const [count, inFlight, kind] = line.split(' ');
  if (kind !== 'spawn') childIds = Object.keys(actor.getSnapshot().children);
  report({
    kind: 'loaded',
    ...(await runLoad(Number(count), Number(inFlight), kind === 'spawn' ? spawn : put)),
  });
}
process.exit(0);
