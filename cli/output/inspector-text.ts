/** Formats the log lines of `greenwave inspect`, and the addresses of an inspector. */
import pc from 'picocolors';
import type { InspectorEvent } from '../../integrations/inspector/server.ts';
import { formatLogTime } from './journal-text.ts';

export const formatInspectorAddresses = (page: string, stream: string, frame: URL): string =>
  [
    `${pc.bold(page)}  embeds ${frame.href}`,
    `${pc.bold(stream)}    for createWebSocketReceiver from @statelyai/inspect`,
    'The nodes that you run on this host appear by themselves. For every event of a node, add:',
    pc.dim(`  --inspect ${stream}`),
  ].join('\n');

interface InspectorLinks {
  readonly page: string;
  readonly frame: URL;
  readonly isOnline: boolean;
  /** The statecharts of the web UI, if that is served. */
  readonly statecharts: URL | undefined;
}

/** The inspector's address is printed even if it seems offline, because a browser may use a proxy. */
export const formatInspectorLinks = ({
  page,
  frame,
  isOnline,
  statecharts,
}: InspectorLinks): string => {
  if (isOnline) return `Inspector: ${page}`;
  return [
    `Inspector: ${page} (needs ${frame.host}, which is not reachable)`,
    statecharts
      ? `Without internet, open the statecharts of the web UI: ${statecharts.href}`
      : 'Without internet, use the statecharts of the web UI: add --page-port 0, without --no-ui',
  ].join('\n');
};

export const formatInspectorEvent = (event: InspectorEvent): string => {
  const time = pc.dim(formatLogTime(Date.now()));
  switch (event.kind) {
    case 'nodeCame':
      return `${time} ${pc.bold(event.node)} connected`;
    case 'nodeWent':
      return `${time} ${pc.bold(event.node)} disconnected`;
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
