// The bundles and features of all nodes.

import { api, path } from '../core/api.js';
import { Resource } from '../core/resource.js';
import { memberNames, needingRollback, rollOut } from '../core/rollout.js';
import { html, nothing, update } from '../core/view.js';
import { badges, button, emptyState, iconButton, mono, status, withNote, wrapped } from '../ui/elements.js';
import { formDialog, toastFailure } from '../ui/overlays.js';
import { filteredTable } from '../ui/table.js';

const LEVELS = { active: 'success', waiting: 'warning', trial: 'warning', failed: 'danger', rejected: 'danger', blocked: 'danger' };
const STEP_LEVELS = { changing: 'warning', restoring: 'warning', done: 'success', 'not restored': 'danger' };
const DEPLOYMENT_HINT = 'This needs "api.enabled" in io.patchbay.deployer.cfg and the permission patchbay.deploy.';

const isDeployed = (bundle) => bundle.location?.startsWith('deploy/');
const isInstalled = (bundle) => ['active', 'waiting', 'failed', 'standby'].includes(bundle.state);
const isProblem = (bundle) => !['active', 'superseded'].includes(bundle.state);
const nodeBadges = ({ nodes }) => html`<span class="node-badges">${badges(nodes)}</span>`;

/** Sorts problems first, then the jars in deploy/, and the platform last. */
function byRelevance(a, b) {
  const rank = (bundle) => [isProblem(bundle), isDeployed(bundle), bundle.location !== 'platform', true].indexOf(true);
  return rank(a) - rank(b) || a.name.localeCompare(b.name) || isInstalled(b) - isInstalled(a);
}

function failureReason({ reason, components = [] }) {
  return reason || components.filter((component) => component.reason)
    .map((component) => `${component.name}: ${component.reason}`).join('; ');
}

/** Lists the rows of all nodes. Those with the same key become one, which names or counts its nodes. */
async function listByNode(target, key) {
  const all = await api.get(target, { node: '*' });
  const count = new Set(all.map((row) => row.node)).size;
  return [...Map.groupBy(all, key).values()].map((rows) =>
    ({ ...rows[0], nodes: count > 1 && rows.length === count ? [`${count} nodes`] : rows.map((row) => row.node) }));
}

/**
 * Asks for the nodes, and shows the progress of a change. See rollOut for its properties.
 *
 * @param spec.done receives the last result and returns the success message
 */
async function changeDialog({ fields = [], done, ...spec }, change) {
  const nodes = await memberNames().catch(toastFailure);
  if (!nodes) {
    return;
  }
  const steps = new Map();
  const report = (node, state) => {
    steps.set(node, state);
    update();
  };
  const choice = { name: 'node', label: 'Nodes', type: 'select', options: ['', ...nodes], placeholder: 'All, one at a time' };
  formDialog({
    submitLabel: spec.title,
    ...spec,
    fields: nodes.length > 1 ? [...fields, choice] : fields,
    progress: () => html`<div role="status">${[...steps].map(([node, state]) => html`
      <p class="d-flex justify-content-between">${mono(node)} ${status(state, STEP_LEVELS[state] ?? 'secondary')}</p>`)}</div>`,
    action: async ({ node = nodes[0], ...values }) => {
      const send = (query) => change.send(query, values);
      steps.clear();
      return done(await (node ? send({ node }) : rollOut({ ...change, send }, report)), values);
    },
  });
}

function upload() {
  changeDialog({
    title: 'Upload a bundle',
    text: `The jar runs inside the router. ${DEPLOYMENT_HINT}`,
    submitLabel: 'Upload',
    fields: [{ name: 'jar', label: 'Jar file', type: 'file', isRequired: true }],
    done: (result, { jar }) => `Deployed ${jar.name}.`,
  }, { subject: 'bundle', send: (query, { jar }) => api.post('/bundles', jar, query) });
}

function rollBack({ name }) {
  const text = `This stops ${name} and starts its previous version. ${DEPLOYMENT_HINT}`;
  changeDialog({ title: 'Roll back', text, style: 'danger', done: () => `Rolled back ${name}.` }, {
    subject: 'bundle',
    bundle: name,
    select: needingRollback,
    send: (query) => api.post(path`/bundles/${name}/rollback`, undefined, query),
  });
}

function whatStops(name, bundles) {
  const running = bundles.find((bundle) => bundle.name === name && isDeployed(bundle) && isInstalled(bundle));
  if (!running) {
    return 'None of them is running.';
  }
  const services = running.provides?.length ? `, and with it ${running.provides.join(', ')}` : '';
  return `The running version ${running.version} will stop${services}.`;
}

function remove({ name }, bundles) {
  const text = `This deletes all jars of ${name} from deploy/. ${whatStops(name, bundles)} ${DEPLOYMENT_HINT}`;
  changeDialog({ title: 'Remove bundle', text, style: 'danger', done: () => `Removed ${name}.` }, {
    subject: 'bundle',
    bundle: name,
    select: (all) => all.filter((node) => node.deployed),
    send: (query) => api.delete(path`/bundles/${name}`, query),
  });
}

const BUNDLES = {
  noun: 'bundle',
  key: (bundle) => `${bundle.name} ${bundle.location} ${bundle.sha256} ${bundle.version} ${bundle.state} ${bundle.reason}`,
  text: (bundle) => `${bundle.name} ${bundle.state} ${bundle.provides ?? ''} ${bundle.nodes}`,
  columns: [
    { title: 'Bundle', cell: (bundle) => wrapped(withNote(html`<strong>${bundle.name}</strong>`, bundle.location)) },
    { title: 'Version', cell: (bundle) => mono(bundle.version ?? '–') },
    { title: 'State', cell: (bundle) =>
      wrapped(withNote(status(bundle.state, LEVELS[bundle.state] ?? 'secondary'), failureReason(bundle))) },
    { title: 'Nodes', cell: nodeBadges },
    { title: 'Provides', cell: (bundle) => badges(bundle.provides) },
  ],
  empty: emptyState('box-seam', 'No plug-ins', 'Upload a jar, or copy it to deploy/.'),
};

/** A removal deletes all jars of a bundle, so the row of a spare jar does not offer it. */
function bundleActions(bundle, bundles) {
  const isSpare = !isInstalled(bundle)
    && bundles.some((other) => other.name === bundle.name && isDeployed(other) && isInstalled(other));
  return isDeployed(bundle) && !isSpare ? html`
    ${isInstalled(bundle) ? iconButton(`Roll back ${bundle.name}`, 'arrow-counterclockwise', () => rollBack(bundle)) : nothing}
    ${iconButton(`Remove ${bundle.name}`, 'trash', () => remove(bundle, bundles))}` : nothing;
}

export const bundlesPage = {
  id: 'bundles',
  title: 'Bundles',
  icon: 'box-seam',
  description: 'Your plug-ins, and the bundles of the platform that have a problem.',
  open() {
    let showsAll = false;
    const bundles = new Resource(async () => (await listByNode('/bundles', BUNDLES.key))
      .filter((bundle) => showsAll || isDeployed(bundle) || isProblem(bundle)).sort(byRelevance));
    const toggle = () => {
      showsAll = !showsAll;
      bundles.load();
    };
    return {
      resources: [bundles],
      isLive: true,
      actions: () => html`
        <button type="button" class="btn btn-default" @click=${toggle}>${showsAll ? 'Hide' : 'Show'} platform bundles</button>
        ${button('Upload bundle', 'upload', upload)}`,
      view: filteredTable(bundles, { ...BUNDLES, actions: (bundle) => bundleActions(bundle, bundles.data) }),
    };
  },
};

function install({ name }) {
  changeDialog({
    title: 'Install feature',
    text: `This starts ${name} and the features that it requires.`,
    done: ({ installed }) => `Installed ${installed.join(', ') || name}.`,
  }, { subject: 'feature', send: (query) => api.put(path`/features/${name}`, undefined, query) });
}

function uninstall({ name }) {
  changeDialog({
    title: 'Uninstall feature',
    text: `This stops ${name} and the default features that depend on it, which may include this console.`,
    style: 'danger',
    done: ({ uninstalled }) => `Uninstalled ${uninstalled.join(', ') || name}.`,
  }, { subject: 'feature', send: (query) => api.delete(path`/features/${name}`, query) });
}

function featureState({ installed }) {
  return installed ? status('installed', 'success') : status('available', 'secondary');
}

const FEATURES = {
  noun: 'feature',
  key: (feature) => `${feature.name} ${feature.installed}`,
  text: (feature) => `${feature.name} ${feature.description}`,
  columns: [
    { title: 'Feature', cell: (feature) => withNote(html`<strong>${feature.name}</strong>`, feature.description) },
    { title: 'State', cell: featureState },
    { title: 'Nodes', cell: nodeBadges },
    { title: 'Requires', cell: (feature) => badges(feature.requires) },
  ],
  actions(feature) {
    const [label, action] = feature.installed ? ['Uninstall', uninstall] : ['Install', install];
    return html`
      <button type="button" class="btn btn-sm btn-${feature.installed ? 'default' : 'primary'}"
        aria-label="${label} ${feature.name}"
        @click=${() => action(feature)}>${label}</button>`;
  },
  empty: emptyState('puzzle', 'No features'),
};

export const featuresPage = {
  id: 'features',
  title: 'Features',
  icon: 'puzzle',
  description: 'Optional parts of Patchbay, installed without a restart.',
  open() {
    const features = new Resource(async () => (await listByNode('/features', FEATURES.key))
      .sort((a, b) => a.installed - b.installed));
    return { resources: [features], view: filteredTable(features, FEATURES) };
  },
};
