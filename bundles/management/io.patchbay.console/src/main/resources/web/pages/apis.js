import { api, path, withMasterAlias } from '../core/api.js';
import { dateTime, integer, json } from '../core/format.js';
import { monitor } from '../core/monitor.js';
import { Resource } from '../core/resource.js';
import { html, nothing } from '../core/view.js';
import { badge, button, emptyState, iconButton, loaded, mono, status, withNote } from '../ui/elements.js';
import { Form } from '../ui/form.js';
import { confirmDialog, jsonDialog, showDialog, toast, toastFailure } from '../ui/overlays.js';
import { filteredTable, table } from '../ui/table.js';

const HTTP_METHODS = ['get', 'head', 'post', 'put', 'patch', 'delete', 'options'];

const EXAMPLE = {
  id: 'com.example.hello',
  realm_uri: 'realm1',
  versions: {
    '1.0': {
      base_path: '/hello',
      paths: {
        '/sessions': {
          get: {
            action: { type: 'wamp_call', procedure: 'wamp.session.count' },
            response: { on_result: { body: { sessions: '{{action.result.args |> head}}' } } },
          },
        },
      },
    },
  },
};

async function loadStatuses() {
  const { args: [statuses] } = await api.post('/services/call', { procedure: 'bondy.http_gateway.api.status' });
  return statuses;
}

function loadDialog(title, value) {
  jsonDialog({
    title,
    value,
    text: 'Enter an API specification or an OpenAPI document as JSON.',
    action: async (specification) => {
      const { id, revision, warnings } = await api.post('/services/load_api_spec', specification, { details: true });
      if (warnings.length > 0) {
        const more = warnings.length > 1 ? ` Run "patchbay api validate" to see all ${warnings.length} warnings.` : '';
        toast(`Warning for ${id}: ${warnings[0]}.${more}`, true);
      }
      return `Loaded revision ${revision} of ${id}.`;
    },
  });
}

async function edit({ id }) {
  const { ts, ...specification } = await api.get(path`/api_specs/${id}`);
  loadDialog(`Edit ${id}`, specification);
}

async function downloadOpenApi({ id }) {
  const content = json(await api.get(path`/api_specs/${id}/openapi`));
  const href = URL.createObjectURL(new Blob([content], { type: 'application/json' }));
  Object.assign(document.createElement('a'), { href, download: `${id}.openapi.json` }).click();
  URL.revokeObjectURL(href);
}

function rollBack({ id, revision }) {
  confirmDialog('Roll back', `This loads revision ${revision} of ${id} again, as a new revision.`, async () => {
    await api.put(path`/api_specs/${id}/revision/${revision}`);
    return `Rolled ${id} back to revision ${revision}.`;
  });
}

function showHistory(current) {
  const history = new Resource(() => api.get(path`/api_specs/${current.id}/history`));
  const spec = {
    key: (row) => row.revision,
    columns: [
      { title: 'Revision', cell: (row) => row.revision },
      { title: 'Loaded', cell: (row) => dateTime(row.ts) },
      { title: 'Author', cell: (row) => row.author },
    ],
    actions: (row) => (row.revision === current.revision
      ? badge('current', 'primary')
      : iconButton(`Roll back to revision ${row.revision}`, 'arrow-counterclockwise', () => rollBack(row))),
    empty: nothing,
  };
  history.load();
  showDialog(`Revisions of ${current.id}`, () => loaded(history, (rows) => table(rows, spec)));
}

function routesOf({ servers, paths = {} }) {
  const base = servers?.[0]?.url.replace(/\/$/, '') ?? '';
  return Object.entries(paths).flatMap(([template, item]) => HTTP_METHODS
    .filter((method) => item[method])
    .map((method) => ({ method: method.toUpperCase(), url: base + template, summary: item[method].summary })));
}

function responseView({ status: code, headers, body, complete }) {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\n`).join('');
  return html`
    <div class="response" role="status">
      ${withNote(status(`Status ${code}`, code < 400 ? 'success' : 'danger'), !complete && 'Only the start of the body is shown.')}
      <pre class="json" tabindex="0">${lines}${'\n'}${body}</pre>
    </div>`;
}

function showTestRequest(row, route) {
  let response = null;
  const hasBody = ['POST', 'PUT', 'PATCH'].includes(route.method);
  const form = new Form([
    { name: 'path', label: 'Path', value: route.url, isRequired: true, isHalfWidth: true },
    { name: 'query', label: 'Query', placeholder: 'limit=10', isHalfWidth: true },
    { name: 'headers', label: 'Headers', type: 'json', value: hasBody ? { 'content-type': 'application/json' } : undefined,
      placeholder: '{"authorization": "Bearer …"}' },
    { name: 'body', label: 'Body', type: 'textarea', when: () => hasBody },
    { name: 'host', label: 'Host', value: /^[a-z\d][a-z\d.-]*$/i.test(row.host ?? '') ? row.host : 'localhost',
      isHalfWidth: true, isAdvanced: true },
    { name: 'scheme', label: 'Scheme', type: 'select', options: ['https', 'http'], isHalfWidth: true, isAdvanced: true },
  ], async (values) => {
    response = null;
    response = await api.post('/services/send_api_request', { ...values, method: route.method });
  });
  const intro = html`<p>The request has its real effect. It comes from your address, without your login.</p>`;
  const secondary = button('Routes', 'arrow-left', () => showRoutes(row), 'default');
  showDialog(`${route.method} ${route.url}`,
    () => html`${form.view('Send', { intro, secondary })}${response ? responseView(response) : nothing}`, true);
}

function showRoutes(row) {
  const { id } = row;
  const routes = new Resource(async () => {
    const { versions } = await api.get(path`/api_specs/${id}`);
    const exports = (versions ? Object.keys(versions) : [null]).map((version) => api.get(path`/api_specs/${id}/openapi`, { version }));
    return (await Promise.all(exports)).flatMap(routesOf);
  });
  const spec = {
    key: (route) => `${route.method} ${route.url}`,
    columns: [
      { title: 'Method', cell: (route) => badge(route.method) },
      { title: 'Path', cell: (route) => withNote(mono(route.url), route.summary) },
    ],
    actions: (route) => iconButton(`Test ${route.method} ${route.url}`, 'send', () => showTestRequest(row, route)),
    empty: emptyState('signpost-split', 'No routes'),
  };
  routes.load();
  showDialog(`Routes of ${id}`, () => loaded(routes, (rows) => table(rows, spec)), true);
}

function remove({ id }) {
  confirmDialog('Delete API', `The gateway will stop serving ${id}.`, async () => {
    await api.delete(path`/api_specs/${id}`);
    return `Deleted API ${id}.`;
  });
}

function responses(id, statusPrefix = '') {
  const filter = (labels) => labels.api === id && labels.status.startsWith(statusPrefix);
  return integer(monitor.data?.scrape.sum('patchbay_gateway_responses_total', filter));
}

const SERVER_TONES = { up: 'success', failing: 'danger', unknown: 'secondary' };

function apiState({ active, error }) {
  return withNote(active ? status('active', 'success') : status('failed', 'danger'), error, 'danger-emphasis');
}

function upstreams({ upstreams: servers = [] }) {
  return servers.map(({ url, state, error }) => html`
    <div>${withNote(html`${status(state, SERVER_TONES[state])} ${mono(url)}`, error, 'danger-emphasis')}</div>`);
}

const APIS = {
  noun: 'API',
  key: (row) => row.id,
  text: (row) => `${row.id} ${row.name ?? ''} ${row.realm_uri}`,
  columns: [
    { title: 'API', cell: (row) => withNote(html`<strong>${row.id}</strong>`, row.name !== row.id && row.name) },
    { title: 'State', cell: apiState },
    { title: 'Upstream servers', cell: upstreams },
    { title: 'Realm', cell: (row) => withMasterAlias(row.realm_uri) },
    { title: 'Revision', cell: (row) => withNote(row.revision, dateTime(row.ts)) },
    { title: 'Responses', isNumeric: true, cell: (row) => responses(row.id) },
    { title: '4xx', isNumeric: true, cell: (row) => responses(row.id, '4') },
    { title: '5xx', isNumeric: true, cell: (row) => responses(row.id, '5') },
  ],
  actions: (row) => html`
    ${iconButton(`Show the routes of ${row.id}`, 'signpost-split', () => showRoutes(row))}
    ${iconButton(`Download the OpenAPI document of ${row.id}`, 'download', () => downloadOpenApi(row).catch(toastFailure))}
    ${iconButton(`Show the revisions of ${row.id}`, 'clock-history', () => showHistory(row))}
    ${iconButton(`Delete ${row.id}`, 'trash', () => remove(row))}
    ${iconButton(`Edit ${row.id}`, 'pencil', () => edit(row).catch(toastFailure))}`,
  empty: emptyState('globe2', 'No APIs', 'Load a specification to serve procedures and topics over HTTP.'),
};

export const apisPage = {
  id: 'apis',
  title: 'APIs',
  icon: 'globe2',
  description: 'The REST APIs that the gateway serves. The states and counts are those of this node.',
  open() {
    const apis = new Resource(loadStatuses);
    return {
      resources: [apis],
      actions: () => button('Load API', 'plus-lg', () => loadDialog('Load an API', EXAMPLE)),
      view: filteredTable(apis, APIS),
    };
  },
};
