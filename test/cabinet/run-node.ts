/**
 * A minimal node process. Every 100 ms it requests a longer green for north and prints the driver's
 * responses. It never checks whether it has been superseded.
 */
import { connectLamps } from '../../cabinet/client.ts';

const [path = '', incarnation = '1'] = process.argv.slice(2);
const now = () => performance.now();
const print = (...fields: readonly (string | number)[]) =>
  process.stdout.write(`${fields.join(' ')}\n`);

const client = connectLamps({
  address: { path },
  node: 'n1',
  intersection: 'crossing',
  incarnation: Number(incarnation),
  now,
  handlers: {
    onRegistered: () => print('entered'),
    onClockSync: () => {},
    onReply: ({ counter, refused = 'accepted' }) => print(counter, refused),
    onLampChange: ({ lamps: { north = 'nothing' } }) => print('north', north),
    onRejected: (reason) => print(reason),
    onInput: () => {},
    onConnectionLost: (reason) => print('lost', reason),
  },
});

let counter = 0;
setInterval(() => {
  const fromMs = now();
  const rest = [{ lamp: 'red' as const, untilMs: fromMs + 40_000 }];
  const north = [
    { lamp: 'green' as const, untilMs: fromMs + 30_000 },
    { lamp: 'amber' as const, untilMs: fromMs + 31_000 },
    ...rest,
  ];
  counter += 1;
  const timelines = { north, south: rest, left: rest, east: rest };
  client.send({ counter, notAfterMs: fromMs + 30_000, timelines });
}, 100);
