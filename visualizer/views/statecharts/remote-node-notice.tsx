/** Explains why `greenwave watch` shows no machines for a running node, and what to do. */
export const RemoteNodeNotice = ({ node }: { node: string }) => (
  <p class="chart-notice" role="status">
    <strong>The machines of {node} are not available here.</strong> It runs on another host or as
    another user. Log in with <code>ssh -L 8700:127.0.0.1:8700 HOST</code>, run this{' '}
    <code>greenwave watch</code> command there as the node's user with <code>--page-port 8700</code>
    , and open <code>http://127.0.0.1:8700</code>.
  </p>
);
