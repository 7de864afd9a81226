/**
 * Draws recent messages on the map as fading lines from sender to receiver. Only election, cluster
 * bootstrap and replication messages are drawn, because heartbeats would obscure them.
 */

import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Paint } from '../../elements/paint.ts';
import { toPane } from '../../model/geometry.ts';
import type { MapRenderState } from './render-state.ts';

/** Duration for which a message stays visible on the map, in journal time. */
const FADE_DURATION_MS = 450;
/** Maximum number of messages to draw, to keep the map readable. */
const MAX_DRAWN_MESSAGES = 600;

export const drawMessages = (context: CanvasRenderingContext2D, state: MapRenderState): void => {
  const { playback, scene, size, paint } = state;
  const { camera } = state.projection;
  const { t, history } = playback;
  const lines = history.between(t - FADE_DURATION_MS, t, 4 * MAX_DRAWN_MESSAGES);
  let drawnCount = 0;
  for (const line of lines) {
    const colour = colourOf(line, paint);
    if (line.kind !== 'heard' || colour === undefined || drawnCount >= MAX_DRAWN_MESSAGES) continue;
    const [from, to] = [scene.layoutByNode.get(line.peer), scene.layoutByNode.get(line.node)];
    if (!from || !to || from === to) continue;
    drawnCount += 1;
    const [a, b] = [toPane(camera, size, from.at), toPane(camera, size, to.at)];
    const age = (t - line.t) / FADE_DURATION_MS;
    context.globalAlpha = 0.75 * (1 - age);
    context.strokeStyle = colour;
    context.fillStyle = colour;
    context.lineWidth = 1.5;
    // Curve the line to its right, so that messages in opposite directions do not overlap.
    const controlPoint = {
      x: (a.x + b.x) / 2 - (b.y - a.y) * 0.12,
      y: (a.y + b.y) / 2 + (b.x - a.x) * 0.12,
    };
    context.beginPath();
    context.moveTo(a.x, a.y);
    context.quadraticCurveTo(controlPoint.x, controlPoint.y, b.x, b.y);
    context.stroke();
    context.beginPath();
    context.arc(b.x, b.y, 3, 0, 2 * Math.PI);
    context.fill();
  }
  context.globalAlpha = 1;
};

const colourOf = (line: JournalLine, paint: Paint): string | undefined => {
  if (line.kind !== 'heard') return undefined;
  if (line.type.startsWith('election.') || line.type.startsWith('genesis.')) return paint.warn;
  return line.type.startsWith('replica.') ? paint.accent : undefined;
};
