/** Lists the peers of a node side by side, with the φ that their statecharts do not show. */
import type { PlaybackFrame } from '../../view-model/view-model.ts';
import { listPeerSuspicions } from './peer-suspicion.ts';

export const PeerTable = ({ node, playback }: { node: string; playback: PlaybackFrame }) => {
  const peers = listPeerSuspicions(node, playback);
  const { suspicionPhi } = playback.history.timing;
  return (
    <section class="chart-peers" aria-label="Peers">
      <h2>Peers of {node}</h2>
      <p class="faint">
        {peers.length > 0 ? `A peer is suspected from φ = ${suspicionPhi}.` : 'None.'}
      </p>
      {peers.length > 0 && (
        <table>
          <thead>
            <tr>
              <th scope="col">Peer</th>
              <th scope="col">φ</th>
              <th scope="col">Verdict</th>
            </tr>
          </thead>
          <tbody>
            {peers.map(({ peer, phi, verdict, reason }) => (
              <tr key={peer} data-peer={peer}>
                <th scope="row">{peer}</th>
                <td>{phi?.toFixed(1) ?? '–'}</td>
                <td class={verdict === 'trusted' ? '' : 'bad'} title={reason}>
                  {verdict}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
};
