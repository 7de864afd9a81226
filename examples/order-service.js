/**
 * An order service that survives the loss of any one of its three processes. Each order is a child
 * machine. docs/start/order-service.md shows how to run it.
 */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { CommitError, commit, readCurrent, replicate } from 'greenwave/cluster';
import { createActor, enqueueActions, fromPromise, setup, stopChild } from 'xstate';

// This can run again after a failover, so give your payment provider the id as an idempotency key.
const charge = fromPromise(async ({ input, signal }) => {
  await sleep(200, undefined, { signal });
  console.log(`charged ${input.cents} cents for ${input.id}`);
});

const order = setup({ actors: { charge } }).createMachine({
  id: 'order',
  version: '1',
  context: ({ input }) => input,
  initial: 'open',
  states: {
    open: { on: { pay: 'charging' }, after: { 900000: 'expired' } },
    charging: {
      invoke: { src: 'charge', input: ({ context }) => context, onDone: 'paid', onError: 'open' },
    },
    paid: { type: 'final' },
    expired: { type: 'final' },
  },
});

const shop = setup({ actors: { order } }).createMachine({
  id: 'shop',
  on: {
    // A client repeats a request whose outcome is unknown, so a known id places no second order.
    place: {
      actions: enqueueActions(({ event: { id, cents }, self, enqueue }) => {
        if (!self.getSnapshot().children[id])
          enqueue.spawnChild('order', { id, input: { id, cents } });
      }),
    },
    remove: { actions: stopChild(({ event }) => event.id) },
  },
});

const [id, port] = process.argv.slice(2);
const input = { cluster: 'orders', id, data: `data/${id}`, expect: 3 };
const actor = createActor(replicate(shop), { input }).start();

/** Returns the status and the body of the response. */
const handle = async (request) => {
  const route = `${request.method} ${request.url}`;
  const { isVoter, incompatibility } = actor.getSnapshot().replication;
  if (incompatibility) return [503, { error: incompatibility }];
  if (route === 'GET /ready') return [isVoter ? 200 : 503, actor.getSnapshot().replication];
  if (route === 'GET /orders') {
    const orders = Object.entries((await readCurrent(actor)).children);
    return [200, Object.fromEntries(orders.map(([id, ref]) => [id, ref.getSnapshot().value]))];
  }
  const [, method, id, action = ''] = /^(\w+) \/orders\/(o\d{1,12})(\/pay)?$/.exec(route) ?? [];
  if (!id) return [404, { error: 'use a path such as /orders/o1' }];
  if (method === 'PUT' && !action) {
    const cents = (await json(request).catch(() => null))?.cents;
    if (!Number.isInteger(cents) || cents <= 0) return [400, { error: 'send { "cents": 100 }' }];
    await commit(actor, { type: 'place', id, cents });
  }
  const ref = (await readCurrent(actor)).children[id];
  if (!ref) return [404, { error: `there is no order ${id}` }];
  if (method === 'POST' && action && ref.getSnapshot().can({ type: 'pay' }))
    await commit(ref, { type: 'pay' });
  if (method === 'DELETE' && !action) await commit(actor, { type: 'remove', id });
  const { value, context } = ref.getSnapshot();
  return [200, { ...context, state: value }];
};

const describeFailure = (error) => {
  if (!(error instanceof CommitError)) throw error;
  return [error.outcome === 'rejected' ? 409 : 503, { error: error.message }];
};

const server = createServer(async (request, response) => {
  const [status, body] = await handle(request).catch(describeFailure);
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(`${JSON.stringify(body)}\n`);
}).listen(Number(port), '127.0.0.1');

process.on('SIGTERM', () => {
  server.close();
  actor.stop();
});
