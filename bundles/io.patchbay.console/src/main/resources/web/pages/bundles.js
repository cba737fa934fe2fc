// The bundles and features of this node.

import { api, path } from '../core/api.js';
import { Resource } from '../core/resource.js';
import { html, nothing, update } from '../core/view.js';
import { badges, button, emptyState, iconButton, mono, status, withNote, wrapped } from '../ui/elements.js';
import { confirmDialog, formDialog, perform } from '../ui/overlays.js';
import { filteredTable } from '../ui/table.js';

const LEVELS = { active: 'success', waiting: 'warning', failed: 'danger', rejected: 'danger', blocked: 'danger' };
const DEPLOYMENT_HINT = 'This needs "api.enabled" in io.patchbay.deployer.cfg and the permission patchbay.deploy.';

const isDeployed = (bundle) => bundle.source?.startsWith('deploy/');
const isInstalled = (bundle) => ['active', 'waiting', 'failed'].includes(bundle.state);

/** Sorts problems first, then the jars in deploy/, and the platform last. */
function byRelevance(a, b) {
  const rank = (bundle) => [bundle.state !== 'active', isDeployed(bundle), bundle.source !== 'platform', true].indexOf(true);
  return rank(a) - rank(b) || a.name.localeCompare(b.name);
}

function failureReason({ reason, components = [] }) {
  return reason || components.filter((component) => component.reason)
    .map((component) => `${component.name}: ${component.reason}`).join('; ');
}

function upload() {
  formDialog({
    title: 'Upload a bundle',
    text: `The jar runs inside the router, on this node only. ${DEPLOYMENT_HINT}`,
    submitLabel: 'Upload',
    fields: [{ name: 'jar', label: 'Jar file', type: 'file', isRequired: true }],
    action: async ({ jar }) => {
      await api.post('/bundles', jar);
      return `Deployed ${jar.name}.`;
    },
  });
}

function rollBack({ name }) {
  confirmDialog('Roll back', `This stops ${name} and starts its previous version. ${DEPLOYMENT_HINT}`, async () => {
    await api.post(path`/bundles/${name}/rollback`);
    return `Rolled back ${name}.`;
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
  confirmDialog('Remove bundle', text, async () => {
    await api.delete(path`/bundles/${name}`);
    return `Removed ${name}.`;
  });
}

const BUNDLES = {
  noun: 'bundle',
  key: (bundle) => `${bundle.name} ${bundle.source} ${bundle.sha256}`,
  text: (bundle) => `${bundle.name} ${bundle.state} ${bundle.provides ?? ''}`,
  columns: [
    { title: 'Bundle', cell: (bundle) => wrapped(withNote(html`<strong>${bundle.name}</strong>`, bundle.source)) },
    { title: 'Version', cell: (bundle) => mono(bundle.version ?? '–') },
    { title: 'State', cell: (bundle) =>
      wrapped(withNote(status(bundle.state, LEVELS[bundle.state] ?? 'secondary'), failureReason(bundle))) },
    { title: 'Provides', cell: (bundle) => badges(bundle.provides) },
  ],
  empty: emptyState('box-seam', 'No bundles'),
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
  description: 'The code that runs on this node. Problems are listed first.',
  open() {
    const bundles = new Resource(async () => (await api.get('/bundles')).sort(byRelevance));
    return {
      resources: [bundles],
      isLive: true,
      actions: () => button('Upload bundle', 'upload', upload),
      view: filteredTable(bundles, { ...BUNDLES, actions: (bundle) => bundleActions(bundle, bundles.data) }),
    };
  },
};

const installing = new Set();

async function install({ name }) {
  installing.add(name);
  update();
  await perform(async () => {
    const { installed = [name] } = await api.put(path`/features/${name}`);
    return `Installed ${installed.join(', ')}.`;
  });
  installing.delete(name);
  update();
}

function uninstall({ name }) {
  const text = `This stops ${name} and the default features that depend on it, which may include this console.`;
  confirmDialog('Uninstall feature', text, async () => {
    const { uninstalled = [name] } = await api.delete(path`/features/${name}`);
    return `Uninstalled ${uninstalled.join(', ')}.`;
  });
}

function featureState({ name, installed }) {
  if (installing.has(name)) {
    return status('installing', 'warning');
  }
  return installed ? status('installed', 'success') : status('available', 'secondary');
}

const FEATURES = {
  noun: 'feature',
  key: (feature) => feature.name,
  text: (feature) => `${feature.name} ${feature.description}`,
  columns: [
    { title: 'Feature', cell: (feature) => withNote(html`<strong>${feature.name}</strong>`, feature.description) },
    { title: 'State', cell: featureState },
    { title: 'Requires', cell: (feature) => badges(feature.requires) },
  ],
  actions(feature) {
    const [label, action] = feature.installed ? ['Uninstall', uninstall] : ['Install', install];
    return html`
      <button type="button" class="btn btn-sm btn-${feature.installed ? 'default' : 'primary'}"
        aria-label="${label} ${feature.name}" ?disabled=${installing.has(feature.name)}
        @click=${() => action(feature)}>${label}</button>`;
  },
  empty: emptyState('puzzle', 'No features'),
};

export const featuresPage = {
  id: 'features',
  title: 'Features',
  icon: 'puzzle',
  description: 'Optional parts of Patchbay, installed on this node without a restart.',
  open() {
    const features = new Resource(async () => (await api.get('/features')).sort((a, b) => a.installed - b.installed));
    return { resources: [features], view: filteredTable(features, FEATURES) };
  },
};
