/**
 * Lists every source file that opens a socket or creates a directory, with what keeps other users of
 * the host out (docs/operate/security.md). A new one fails here until it has an answer.
 */
import { expect, test } from 'vitest';
import { LAYERS } from './layers.ts';
import { readFolder } from './source-text.ts';

const sources = Object.keys(LAYERS)
  .filter((folder) => folder !== 'tools' && folder !== 'test')
  .flatMap(readFolder);

const SOCKETS = {
  "the user's private directory": [
    'platform/local-socket.ts',
    'cabinet/server.ts',
    'runtime/district/live-feed/feed-server.ts',
    'runtime/district/sockets/sensor-socket.ts',
    'runtime/district/sockets/startup-socket.ts',
    'runtime/district/sockets/status-socket.ts',
  ],
  "a key file or the user's keys": [
    'transport/sockets/connection.ts',
    'transport/sockets/tls.ts',
    'transport/udp-socket.ts',
  ],
  'the checks of local-user.ts': [
    'runtime/http/local-http.ts',
    'runtime/http/sending-websocket.ts',
    'visualizer/inspector/server.ts',
    'visualizer/inspector/viewer.ts',
    'visualizer/server/page-server.ts',
  ],
  'no data passes a port': [
    'cli/up/city/city-files.ts',
    'runtime/district/io/io-program.ts',
    'runtime/store/store-lock.ts',
  ],
  "exempt as another program's protocol": [
    'formats/sumo/sumo.ts',
    'formats/sumo/traci/socket.ts',
    'gateways/inputs/sources/modbus-source.ts',
    'gateways/ntcip/virtual-controller/agent.ts',
    'gateways/rsmp/gateway/link.ts',
    'gateways/rsmp/supervisor-server.ts',
    'gateways/spat/spat-sender.ts',
  ],
};

const HTTP_SERVERS = {
  'the checks of local-user.ts': ['visualizer/server/page-server.ts'],
  'exempt as metrics': [
    'gateways/ntcip/monitoring/controller-metrics.ts',
    'gateways/prometheus/metrics-server.ts',
  ],
  "exempt as another program's protocol": ['gateways/event-recorder/serve-event-log.ts'],
};

/** Commands and studies write only outputs, which follow the umask. */
const DIRECTORIES = {
  'the mode of private-folder.ts': [
    'platform/durable-file.ts',
    'cabinet/host/monitored-socket.ts',
    'platform/private-folder.ts',
    'runtime/district/crash-report.ts',
    'runtime/files/state-folder.ts',
    'runtime/district/keys/administration/key-issuing.ts',
  ],
  'a private parent': ['runtime/store/store-copy.ts'],
  'exempt as outputs': [
    'cabinet/hardware/file-hardware.ts',
    'gateways/city/split/district-files.ts',
    'gateways/event-recorder/econolite-files.ts',
    'runtime/files/output-file.ts',
    'runtime/files/system-errors.ts',
  ],
};

const importsSocket = (code: string): boolean =>
  [...code.matchAll(/^import (?!type)([^;]*) from '(?:node:(?:net|tls|dgram|http[s2]?)|ws)'/gm)]
    .flatMap(([, names = '']) => names.split(/[{},]/))
    .some((name) => !/^\s*(type .*|isIP\w*)?\s*$/.test(name));

test.each<[string, Record<string, string[]>, (source: (typeof sources)[number]) => boolean]>([
  ['opens a socket', SOCKETS, ({ code }) => importsSocket(code)],
  ['starts an HTTP server', HTTP_SERVERS, ({ bare }) => /\bstartLocalServer\(/.test(bare)],
  [
    'creates a directory without `makePrivateFolder`',
    DIRECTORIES,
    ({ folder, bare }) =>
      !['cli', 'studies'].includes(folder) &&
      /\b(mkdir|mkdirSync|makeFolder|(make|check)WritableFolder)\(/.test(bare),
  ],
])('every file that %s keeps other users out, or is exempt', (_, listed, matches) => {
  const found = sources.filter(matches).map(({ path }) => path);
  expect(found.toSorted()).toEqual(Object.values(listed).flat().toSorted());
});
