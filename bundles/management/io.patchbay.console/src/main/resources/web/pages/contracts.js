// The catalog of a realm: its described procedures, topics and errors.

import { api, path, tenantRealm } from '../core/api.js';
import { contractKey, contractsOf, sampleRequest } from '../core/contracts.js';
import { dateTime, integer, json } from '../core/format.js';
import { realmPath } from '../core/realms.js';
import { link } from '../core/router.js';
import { html, nothing } from '../core/view.js';
import { alert, badge, badges, button, emptyState, iconButton, iconLink, jsonBlock, mono, status, truncated, withNote } from '../ui/elements.js';
import { confirmDialog, jsonDialog, showDialog, toastFailure } from '../ui/overlays.js';
import { filteredTable } from '../ui/table.js';

const VALIDATION_LEVELS = { off: 'secondary', report: 'warning', enforce: 'success' };
const SCHEMA_TITLES = {
  args_schema: 'Arguments',
  kwargs_schema: 'Keyword arguments',
  result_args_schema: 'Results',
  result_kwargs_schema: 'Keyword results',
};

function showContract(contract) {
  const { description, errors, last_violation: violation } = contract;
  const section = (title, content) => html`<h3 class="h6 mt-3">${title}</h3>${content}`;
  showDialog(contract.uri, () => html`
    ${violation ? alert(`Last violation, by session ${violation.session} at ${dateTime(violation.time)}: ${violation.message}`, 'warning') : nothing}
    <p>${description ?? 'This contract has no description.'}</p>
    ${Object.entries(SCHEMA_TITLES).map(([key, title]) => (contract[key] ? section(title, jsonBlock(contract[key])) : nothing))}
    ${errors ? section('Errors', badges(errors)) : nothing}`, true);
}

function editDocument(title, value) {
  jsonDialog({
    title,
    text: 'The document replaces the one with the same ID, in all realms.',
    value,
    action: async (document) => {
      await api.post('/interfaces', document);
      return `Loaded document ${document.id}.`;
    },
  });
}

function addDocument(realm) {
  const kwargs = { type: 'object', properties: { name: { type: 'string' } }, required: ['name'] };
  const entries = [{ kind: 'procedure', uri: 'com.example.greet', description: 'Greets a user.', kwargs_schema: kwargs }];
  editDocument('Load document', { id: `${realm}.api`, realm, validation: 'report', entries });
}

function deleteDocument(id) {
  confirmDialog('Delete document', `All contracts of ${id} will be removed, and their messages no longer validated.`, async () => {
    await api.delete(path`/interfaces/${id}`);
    return `Deleted document ${id}.`;
  });
}

/** Only the master realm's administrators manage documents, which can span realms. */
function documentActions({ source, uri }) {
  const edit = async () => editDocument('Edit document', await api.get(path`/interfaces/${source}`));
  return tenantRealm() ? nothing : html`
    ${iconButton(`Edit the document of ${uri}`, 'pencil', () => edit().catch(toastFailure))}
    ${iconButton(`Delete the document of ${uri}`, 'trash', () => deleteDocument(source))}`;
}

async function download(realm, format) {
  const content = json(await api.get(`${realmPath(realm)}/contracts/${format}`));
  const href = URL.createObjectURL(new Blob([content], { type: 'application/json' }));
  Object.assign(document.createElement('a'), { href, download: `${realm}.${format}.json` }).click();
  URL.revokeObjectURL(href);
}

function violations(row) {
  const nodes = Object.entries(row.violations_by_node).map(([node, count]) => `${node}: ${integer(count)}`);
  return row.violations ? withNote(badge(integer(row.violations), 'danger'), nodes.length > 1 ? nodes.join(', ') : '') : '0';
}

const CONTRACTS = {
  noun: 'contract',
  key: contractKey,
  text: (row) => `${row.kind} ${row.uri} ${row.description ?? ''} ${row.source}`,
  columns: [
    { title: 'URI', cell: (row) => withNote(mono(row.uri), row.description && truncated(row.description)) },
    { title: 'Kind', cell: (row) => badges(row.match_policy === 'exact' ? [row.kind] : [row.kind, row.match_policy]) },
    { title: 'Document', cell: (row) => withNote(row.source, row.version) },
    { title: 'Validation', cell: (row) => status(row.validation, VALIDATION_LEVELS[row.validation]) },
    { title: 'Violations', isNumeric: true, cell: violations },
  ],
  empty: emptyState('journal-code', 'No contracts', 'An interface document describes procedures and topics.'),
};

export const contractsPage = {
  id: 'contracts',
  title: 'Contracts',
  icon: 'journal-code',
  description: 'The described procedures, topics and errors, with their schemas.',
  isPerRealm: true,
  open: ({ realm }) => {
    const contracts = contractsOf(realm);
    const actions = (row) => html`
      ${iconButton(`Show ${row.uri}`, 'eye', () => showContract(row))}
      ${row.kind === 'error' ? nothing : iconLink(`Try ${row.uri}`, 'terminal', link('playground', { realm, ...sampleRequest(row) }))}
      ${documentActions(row)}`;
    const exportButton = (label, format) => button(label, 'download', () => download(realm, format).catch(toastFailure), 'default');
    return {
      resources: [contracts],
      isLive: true,
      actions: () => html`
        ${exportButton('AsyncAPI', 'asyncapi')}
        ${exportButton('JSON Schema', 'schema')}
        ${tenantRealm() ? nothing : button('Load document', 'plus-lg', () => addDocument(realm))}`,
      view: filteredTable(contracts, { ...CONTRACTS, actions }),
    };
  },
};
