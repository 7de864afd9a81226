/** Formats the log lines of `greenwave inspect`. */
import pc from 'picocolors';
import type { News } from '../../integrations/inspector/server.ts';
import { timeOfDay } from './journal-text.ts';

export const listeningText = (page: string, stream: string, frame: URL): string =>
  [
    `${pc.bold(page)}  embeds ${frame.href}`,
    `${pc.bold(stream)}    for createWebSocketReceiver from @statelyai/inspect, and for nodes:`,
    pc.dim(`  greenwave up --inspect ${stream}`),
  ].join('\n');

export const inspectorText = (news: News): string => {
  const time = pc.dim(timeOfDay(Date.now()));
  switch (news.kind) {
    case 'nodeCame':
      return `${time} ${pc.bold(news.node)} connected`;
    case 'nodeWent':
      return `${time} ${pc.bold(news.node)} disconnected`;
    case 'viewerCame':
      return `${time} viewer ${news.viewer} connected`;
    case 'viewerWent':
      return `${time} viewer ${news.viewer} disconnected${news.reason ? `: ${news.reason}` : ''}`;
    case 'dropped':
      return `${time} viewer ${news.viewer} is too slow: ${news.count} messages dropped`;
    case 'refused':
      return `${time} rejected: ${news.reason}`;
  }
};
