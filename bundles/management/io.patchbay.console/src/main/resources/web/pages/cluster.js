import { api, path } from '../core/api.js';
import { bytes, integer, plural, time } from '../core/format.js';
import { monitor } from '../core/monitor.js';
import { Resource } from '../core/resource.js';
import { html, nothing, svg } from '../core/view.js';
import { button, card, emptyState, iconButton, loaded, mono, status, withNote } from '../ui/elements.js';
import { confirmDialog, formDialog } from '../ui/overlays.js';
import { table } from '../ui/table.js';

const MAX_CHANGES = 8;
const MAX_LABELED_PEERS = 12;
const LEVELS = { connected: 'success', indirect: 'warning', unreachable: 'danger', left: 'secondary' };

/** Returns the other nodes by name, including unreachable ones that have no connection. */
function toPeers(info, connections) {
  const peers = new Map(info.unreachable.map((node) => [node, { node, state: 'unreachable' }]));
  for (const connection of connections) {
    const reachable = connection.via ? 'indirect' : 'connected';
    peers.set(connection.node, { ...connection, state: connection.connected ? reachable : 'unreachable' });
  }
  return [...peers.values()].sort((a, b) => a.node.localeCompare(b.node));
}

function stateChanges(before, after) {
  const stateIn = (peers, node) => peers.find((peer) => peer.node === node)?.state ?? 'left';
  return [...new Set([...before, ...after].map(({ node }) => node))]
    .filter((node) => stateIn(before, node) !== stateIn(after, node))
    .map((node) => ({ node, state: stateIn(after, node), at: Date.now() }));
}

function nodeShape({ x, y }, name, caption, level, isLabeled) {
  return svg`
    <g class="node status-${level}" transform="translate(${x} ${y})">
      <title>${name}: ${caption}</title>
      ${isLabeled ? svg`
        <circle r="26" />
        <path d="M-10-10h20v8h-20zM-10 2h20v8h-20zM-6-6h2M-6 6h2" />
        <text y="46" class="name">${name}</text>
        <text y="62">${caption}</text>` : svg`<circle r="6" />`}
    </g>`;
}

function topology(name, peers) {
  const center = { x: 320, y: peers.length > 2 ? 150 : 130 };
  const position = (index) => {
    const angle = Math.PI * (1 + (2 * index) / peers.length);
    return { x: center.x + 220 * Math.cos(angle), y: center.y + 112 * Math.sin(angle) };
  };
  const isLabeled = peers.length <= MAX_LABELED_PEERS;
  return html`
    <svg class="topology" viewBox="0 0 640 ${2 * center.y + 36}" role="img"
      aria-label="Links from ${name} to ${plural(peers.length, 'other node')}">
      ${peers.map(({ state }, index) => svg`
        <line class="${state} status-${LEVELS[state]}" x1=${center.x} y1=${center.y}
          x2=${position(index).x} y2=${position(index).y} />`)}
      ${peers.map(({ node, state }, index) => nodeShape(position(index), node, state, LEVELS[state], isLabeled))}
      ${nodeShape(center, name, 'this node', 'primary', true)}
    </svg>`;
}

function changeList(changes) {
  return changes.length === 0
    ? emptyState('clock-history', 'No changes yet', 'Nodes that fail or return while this page is open are listed here.')
    : html`
      <ul class="list-group list-group-flush" aria-live="polite">
        ${changes.map(({ at, node, state }) => html`
          <li class="list-group-item d-flex gap-3">
            <span class="mono text-body-secondary">${time(at)}</span>
            <span class="me-auto">${node}</span>${status(state, LEVELS[state])}
          </li>`)}
      </ul>`;
}

function traffic(direction, node) {
  const { scrape, earlier } = monitor.data ?? {};
  const rate = scrape?.rate(earlier, `patchbay_cluster_link_${direction}_bytes_total`, (labels) => labels.node === node);
  return rate == null ? '–' : `${bytes(Math.round(rate))}/s`;
}

function forget({ node }) {
  confirmDialog('Forget node', `Forget ${node} only if it will never return.`,
    async ({ force }) => {
      await api.delete(path`/cluster/members/${node}`, { force });
      return `Removed node ${node} from the cluster.`;
    },
    [{ name: 'force', label: 'Force, even without a majority of the nodes', type: 'switch' }]);
}

function join() {
  formDialog({
    title: 'Join a node',
    fields: [{ name: 'address', label: 'Cluster address', placeholder: 'host:18086', isRequired: true }],
    submitLabel: 'Join',
    action: async ({ address }) => {
      await api.post('/cluster/members', { address });
      return `Looking for a node at ${address}.`;
    },
  });
}

const LINKS = {
  key: (peer) => peer.node,
  columns: [
    { title: 'Node', cell: (peer) => html`<strong>${peer.node}</strong>` },
    { title: 'Link', cell: (peer) => withNote(status(peer.state, LEVELS[peer.state]), peer.via && `through ${peer.via}`) },
    { title: 'Address', cell: (peer) => mono(peer.address ?? '–') },
    { title: 'Connections', isNumeric: true, cell: (peer) => integer(peer.connections) },
    { title: 'Received', isNumeric: true, cell: (peer) => traffic('received', peer.node) },
    { title: 'Sent', isNumeric: true, cell: (peer) => traffic('sent', peer.node) },
    { title: 'Clock skew', isNumeric: true, cell: (peer) => (peer.connected ? `${integer(peer.clock_skew_ms)} ms` : '–') },
  ],
  actions: (peer) => (peer.connected ? nothing : iconButton(`Forget ${peer.node}`, 'trash', () => forget(peer))),
  empty: emptyState('diagram-3', 'This node runs alone',
    'Links connect the nodes of a cluster, so there are none yet. To add a node, see docs/guides/clustering.md.'),
};

function safetyStatus({ safe }) {
  if (safe === undefined) return status('unknown', 'secondary');
  return safe ? status('safe', 'success') : status('not safe', 'warning');
}

const DISKS = {
  key: (disk) => disk.node,
  columns: [
    { title: 'Node', cell: (disk) => html`<strong>${disk.node}</strong>` },
    { title: 'Loss of its disk', cell: safetyStatus },
    { title: 'Without a confirmed copy', cell: (disk) => disk.missing?.map((text) => html`<div>${text}</div>`) ?? '–' },
  ],
};

/** Lists each node with its answer, if it has given one. */
function disks(names, answers) {
  return card('Copies of stored data', table(
    names.sort().map((node) => ({ node, ...answers?.find((answer) => answer.node === node) })), DISKS));
}

export const clusterPage = {
  id: 'cluster',
  title: 'Cluster',
  icon: 'diagram-3',
  description: 'The nodes of the cluster and the health of the links from this node.',
  open() {
    const cluster = new Resource(async () => {
      const [info, connections] = await Promise.all([api.get('/cluster'), api.get('/cluster/connections')]);
      const peers = toPeers(info, connections);
      const before = cluster.data ?? { peers, changes: [] };
      const changes = [...stateChanges(before.peers, peers), ...before.changes];
      return { info, peers, changes: changes.slice(0, MAX_CHANGES) };
    });
    const safety = new Resource(() => api.get('/cluster/safety', { node: '*' }));
    return {
      resources: [cluster, safety],
      isLive: true,
      actions: () => button('Join a node', 'plus-lg', join),
      view: () => loaded(cluster, ({ info, peers, changes }) => html`
        <div class="columns wide-left">
          ${card('Topology', topology(info.nodename, peers), mono(info.address))}
          ${card('Recent changes', changeList(changes))}
        </div>
        ${card('Links', table(peers, LINKS))}
        ${peers.length === 0 ? nothing : disks([info.nodename, ...peers.map(({ node }) => node)], safety.data)}`),
    };
  },
};
