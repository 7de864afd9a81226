/** Formats the log lines of `greenwave inspect`. */
import pc from 'picocolors';
import type { InspectorEvent } from '../../integrations/inspector/server.ts';
import { formatLogTime } from './journal-text.ts';

export const formatInspectorAddresses = (page: string, stream: string, frame: URL): string =>
  [
    `${pc.bold(page)}  embeds ${frame.href}`,
    `${pc.bold(stream)}    for createWebSocketReceiver from @statelyai/inspect, and for nodes:`,
    pc.dim(`  greenwave up --inspect ${stream}`),
  ].join('\n');

export const formatInspectorEvent = (event: InspectorEvent): string => {
  const time = pc.dim(formatLogTime(Date.now()));
  switch (event.kind) {
    case 'nodeCame':
      return `${time} ${pc.bold(event.node)} connected`;
    case 'nodeWent':
      return `${time} ${pc.bold(event.node)} disconnected`;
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
