/**
 * The street map: a canvas that is redrawn whenever the displayed time changes, and is controlled
 * by pointer, wheel, touch and keyboard. It is accompanied by a text alternative for screen
 * readers.
 */
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Icon } from '../../elements/icon.tsx';
import type { PaneProps } from '../../view-model/view-model.ts';
import { MapLegend } from './legend.tsx';
import { MapSession } from './session.ts';
import { MapText } from './text-alternative.tsx';
import { TrafficPanel } from './traffic-panel.tsx';
import './map.css';

export const StreetMapPane = ({ model }: PaneProps) => {
  const canvas = useRef<HTMLCanvasElement>(null);
  const session = useRef<MapSession>(null);
  // Use a layout effect, so that keyboard input works as soon as the map is visible.
  useLayoutEffect(() => {
    if (!canvas.current) return undefined;
    const mapSession = new MapSession(model, canvas.current);
    session.current = mapSession;
    return () => mapSession.close();
  }, [model]);
  const withSession = (action: (session: MapSession) => void) => () =>
    session.current && action(session.current);
  return (
    <div class="map">
      <canvas
        ref={canvas}
        tabIndex={0}
        aria-label="Street map. Arrow keys pan, plus and minus zoom, 0 fits the map to the view, N and P select the next and previous intersection, Z zooms to the selected one, and Enter opens it."
      />
      <MapText model={model} />
      <MapLegend model={model} />
      <TrafficPanel model={model} />
      <div class="map-tools" role="toolbar" aria-label="Map">
        <button
          type="button"
          title="Zoom in (+)"
          aria-label="Zoom in (+)"
          onClick={withSession((map) => map.zoom(1.4))}
        >
          <Icon name="plus" />
        </button>
        <button
          type="button"
          title="Zoom out (−)"
          aria-label="Zoom out (−)"
          onClick={withSession((map) => map.zoom(1 / 1.4))}
        >
          <Icon name="minus" />
        </button>
        <button
          type="button"
          title="Fit to view (0)"
          aria-label="Fit to view (0)"
          onClick={withSession((map) => map.fit())}
        >
          <Icon name="fit" />
        </button>
        {model.can('partition') && (
          <button
            type="button"
            title="Partition the network: draw a line across the streets (X)"
            aria-label="Partition the network"
            onClick={withSession((map) => map.beginLine())}
          >
            <Icon name="part" />
          </button>
        )}
      </div>
    </div>
  );
};
