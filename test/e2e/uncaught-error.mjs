/**
 * Preload module for `node --import` that makes a process fail with an uncaught error, as a bug
 * would. It takes its options from the URL query. `how` is `throw` or `reject`. The error occurs
 * `afterMs` after the process prints the text `at`. Only a process whose command line contains the
 * argument `in` fails.
 */
import { Socket } from 'node:net';

const query = new URL(import.meta.url).searchParams;
const how = query.get('how');
const at = query.get('at') ?? '';

const fail = () => {
  const error = new Error('thrown for a test');
  if (how === 'throw') throw error;
  void Promise.reject(error);
};

if (process.argv.includes(query.get('in') ?? '')) {
  // Patch `Socket.prototype.write`, because both stdout and the channel to the I/O process are
  // sockets.
  const { write } = Socket.prototype;
  let isPrinted = false;
  Socket.prototype.write = function (chunk, ...rest) {
    if (!isPrinted && String(chunk).includes(at)) {
      isPrinted = true;
      setTimeout(fail, Number(query.get('afterMs')));
    }
    return write.call(this, chunk, ...rest);
  };
}
