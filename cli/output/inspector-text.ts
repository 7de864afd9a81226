/** Formats the log lines of `greenwave inspect`, and the addresses of an inspector. */
import { styleText } from 'node:util';
import type { InspectorEvent } from '../../visualizer/inspector/server.ts';
import type { InspectorAddresses } from '../../visualizer/server/local-inspector.ts';
import { formatLogTime } from './journal-text.ts';

export const NO_NODE_HINT =
  'No node is running yet. Start one in another terminal:\n  npx greenwave node';

export const formatActorsHint = ({ stream }: InspectorAddresses): string =>
  `Send your own actors with ${styleText('dim', `createInspector({ url: '${stream}' })`)} from greenwave/inspect`;

/** `frame` is the inspector on which the page opens, if that is not the local view. */
export const formatInspectorAddresses = (
  { page, stream, receiver, statecharts }: InspectorAddresses,
  frame: URL | undefined,
): string =>
  [
    ...(frame ? [`${styleText('bold', page)}  embeds ${frame.href}`] : []),
    ...(statecharts
      ? [`${styleText('bold', frame ? statecharts : page)}  shows the machines without internet`]
      : []),
    ...(frame || statecharts
      ? []
      : ['This installation has no web UI. For Stately’s inspector, add --stately.']),
    `${styleText('bold', receiver)}    for createWebSocketReceiver from @statelyai/inspect`,
    'The nodes that you run on this host appear by themselves.',
    `For every event of a node, start it with ${styleText('dim', `--inspect ${stream}`)}`,
  ].join('\n');

export const formatInspectorEvent = (event: InspectorEvent): string => {
  const time = styleText('dim', formatLogTime(Date.now()));
  switch (event.kind) {
    case 'nodeCame':
      return `${time} ${styleText('bold', event.node)} connected`;
    case 'nodeWent':
      return `${time} ${styleText('bold', event.node)} disconnected`;
    case 'nodeSkipped':
      return `${time} ${event.node} is not shown, because --nodes does not name it`;
    case 'viewerCame':
      return `${time} viewer ${event.viewer} connected`;
    case 'viewerWent':
      return `${time} viewer ${event.viewer} disconnected${event.reason ? `: ${event.reason}` : ''}`;
    case 'dropped':
      return `${time} viewer ${event.viewer} is too slow: ${event.count} messages dropped`;
    case 'refused':
      return `${time} rejected: ${event.reason}`;
  }
};
