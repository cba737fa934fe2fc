// A WAMP client. Its session and log are kept while the user visits other pages.

import { loginEvents, withMasterAlias } from '../core/api.js';
import { contractKey, contractsOf, sampleRequest } from '../core/contracts.js';
import { duration, sentence, time } from '../core/format.js';
import { realms } from '../core/realms.js';
import { link } from '../core/router.js';
import { html, nothing, repeat, update } from '../core/view.js';
import { WampSession } from '../core/wamp.js';
import { alert, badge, button, card, emptyState, iconButton, mono, status, withNote } from '../ui/elements.js';
import { Form } from '../ui/form.js';
import { MATCH_POLICIES } from './grants.js';

const MAX_LOG_ENTRIES = 200;
const MAX_PAYLOAD_LENGTH = 4000;
const LOG_RENDER_INTERVAL_MS = 100;
const LOGIN_METHODS = ['password', 'anonymous', 'ticket', 'trust'];
const LEVELS = { result: 'success', event: 'primary', invocation: 'info', error: 'danger' };

/** The session, its realm, and its subscriptions and registrations; null if there is no session. */
let connection = null;
let entries = [];
let logRenderTimer = null;

function payloadText({ args, kwargs }) {
  const text = [args, kwargs].filter((part) => part && Object.keys(part).length).map((part) => JSON.stringify(part)).join(' ');
  return text.length > MAX_PAYLOAD_LENGTH ? `${text.slice(0, MAX_PAYLOAD_LENGTH)}…` : text;
}

/** Adds a log entry. Rendering is throttled because a topic may be very busy. */
function log(kind, subject, details = {}) {
  entries.unshift({ kind, subject, at: Date.now(), ...details });
  entries.length = Math.min(entries.length, MAX_LOG_ENTRIES);
  logRenderTimer ??= setTimeout(() => {
    logRenderTimer = null;
    update();
  }, LOG_RENDER_INTERVAL_MS);
}

async function connect(realm, credentials) {
  const settings = await (await fetch('settings.json', { cache: 'no-store' })).json();
  if (!settings.websocket_url) {
    throw new Error('This router has no WebSocket listener.');
  }
  const handles = new Map();
  const uriOf = (action, id) => handles.get(`${action} ${id}`)?.uri;
  const session = await WampSession.join(settings.websocket_url, { realm, ...credentials }, {
    onEvent: (id, details, args, kwargs) =>
      log('event', details.topic ?? uriOf('subscribe', id), { text: payloadText({ args, kwargs }) }),
    onInvocation(id, args, kwargs) {
      log('invocation', uriOf('register', id), { text: payloadText({ args, kwargs }) });
      return { args, kwargs };
    },
    onClose(reason) {
      if (connection?.session === session) {
        connection = null;
        log('left', realm, { text: reason });
      }
    },
  });
  connection = { session, realm, handles };
  log('joined', realm, { text: `as ${session.details.authid}` });
}

const ACTIONS = {
  async call({ session }, { uri, args = [], kwargs = {} }) {
    const start = performance.now();
    const result = await session.call(uri, args, kwargs);
    log('result', uri, { text: payloadText(result), note: duration((performance.now() - start) / 1000) });
  },
  async publish({ session }, { uri, args = [], kwargs = {} }) {
    await session.publish(uri, args, kwargs);
    log('published', uri, { text: payloadText({ args, kwargs }) });
  },
  async subscribe({ session, handles }, { uri, match }) {
    const id = await session.subscribe(uri, match);
    handles.set(`subscribe ${id}`, { uri, label: 'Watching', release: () => session.unsubscribe(id) });
    log('subscribed', uri);
  },
  async register({ session, handles }, { uri }) {
    const id = await session.register(uri);
    handles.set(`register ${id}`, { uri, label: 'Echoing', release: () => session.unregister(id) });
    log('registered', uri);
  },
};

/** Returns the location of the permission check for a denied request. */
function explanation({ session, realm }, action, { uri, match = 'exact' }) {
  const { authid, authmethod, authrole } = session.details;
  const principal = authmethod === 'anonymous' ? { authid: 'anonymous', authrole } : { authid };
  return link('permissions', { realm, ...principal, permission: `wamp.${action}`, uri, match });
}

async function run(action, request) {
  // The router would abort the session for a malformed message.
  const { args = [], kwargs = {} } = request;
  if (!Array.isArray(args) || kwargs?.constructor !== Object) {
    throw new Error('Arguments must be a JSON array, and keyword arguments a JSON object.');
  }
  const used = connection;
  try {
    await ACTIONS[action](used, request);
  } catch (error) {
    const why = error.uri === 'wamp.error.not_authorized' ? explanation(used, action, request) : null;
    log('error', request.uri, { text: error.uri ? `${error.uri} ${payloadText(error)}` : error.message, why });
  }
}

async function release(key, handle) {
  try {
    await handle.release();
    connection?.handles.delete(key);
    update();
  } catch (error) {
    log('error', handle.uri, { text: error.message });
  }
}

function clearLog() {
  entries = [];
  update();
}

loginEvents.addEventListener('change', () => {
  connection?.session.leave();
  connection = null;
  clearLog();
});

function loginForm(realm) {
  const offered = realms.data?.find(({ uri }) => uri === realm)?.authmethods ?? [];
  const form = new Form([
    { name: 'authmethod', label: 'Method', type: 'select', options: LOGIN_METHODS,
      value: LOGIN_METHODS.find((method) => offered.includes(method)) },
    { name: 'authid', label: 'User', isRequired: true, isHalfWidth: true, when: ({ authmethod }) => authmethod !== 'anonymous' },
    { name: 'secret', label: 'Password or ticket', type: 'password', isRequired: true, isHalfWidth: true,
      when: ({ authmethod }) => ['password', 'ticket'].includes(authmethod) },
  ], async (credentials) => {
    await connect(realm, credentials);
    form.input.secret = '';
  });
  return form;
}

function sessionView({ session, realm, handles }) {
  const { authid, authrole } = session.details;
  return html`
    <div class="card-body d-flex align-items-center justify-content-between gap-3">
      <div>${withNote(status(`Joined ${withMasterAlias(realm)} as ${authid}`, 'success'), `Session ${session.id}, role ${authrole}`)}</div>
      ${button('Leave', 'x-circle', () => session.leave(), 'default')}
    </div>
    ${handles.size ? html`
      <ul class="list-group list-group-flush">
        ${[...handles].map(([key, handle]) => html`
          <li class="list-group-item d-flex align-items-center gap-2 py-1">
            ${badge(handle.label, 'primary')}<span class="me-auto">${mono(handle.uri)}</span>
            ${iconButton(`Stop ${handle.label.toLowerCase()} ${handle.uri}`, 'stop-circle', () => release(key, handle))}
          </li>`)}
      </ul>` : nothing}`;
}

function requestForm({ action, uri, match, args = '', kwargs = '' }) {
  const hasPayload = (input) => ['call', 'publish'].includes(input.action);
  const form = new Form([
    { name: 'action', label: 'Action', type: 'tabs', options: Object.keys(ACTIONS),
      value: Object.hasOwn(ACTIONS, action) ? action : 'call' },
    { name: 'uri', label: 'Procedure or topic', value: uri, placeholder: 'com.example.add', isRequired: true },
    { name: 'match', label: 'Match', type: 'select', options: MATCH_POLICIES, value: match,
      when: (input) => input.action === 'subscribe' },
    { name: 'args', label: 'Arguments', type: 'json', rows: 2, placeholder: '[1, 2]', when: hasPayload },
    { name: 'kwargs', label: 'Keyword arguments', type: 'json', rows: 2, placeholder: '{"name": "Ann"}', when: hasPayload },
  ], (values) => run(values.action, values));
  Object.assign(form.input, { args, kwargs });
  return form;
}

/** Fills the request from a contract. It is absent if the catalog is empty or cannot be read. */
function contractPicker(contracts, request) {
  const choices = contracts.data?.filter(({ kind }) => kind !== 'error') ?? [];
  const fill = ({ target }) => {
    const contract = choices[target.selectedIndex - 1];
    if (contract) {
      Object.assign(request.input, sampleRequest(contract));
      update();
    }
  };
  return choices.length === 0 ? nothing : html`
    <select class="form-select form-select-sm" aria-label="Fill from a contract" @input=${fill}>
      <option>Fill from a contract</option>
      ${choices.map((contract) => html`<option>${contractKey(contract)}</option>`)}
    </select>`;
}

function logView() {
  return entries.length === 0
    ? emptyState('terminal', 'No activity yet', 'Results, events and errors appear here.')
    : html`
      <ul class="list-group list-group-flush activity" tabindex="0" aria-label="Activity, newest first">
        ${repeat(entries, (entry) => entry, ({ kind, subject, at, text, note, why }) => html`
          <li class="list-group-item">
            <div class="d-flex align-items-center gap-2">
              ${badge(kind, LEVELS[kind])}${mono(subject)}
              <span class="ms-auto note text-body-secondary text-nowrap">${note ? `${note} · ` : ''}${time(at)}</span>
            </div>
            ${text ? html`<div class="payload mono">${text}</div>` : nothing}
            ${why ? html`<a href=${why}>Why was this denied?</a>` : nothing}
          </li>`)}
      </ul>`;
}

export const playgroundPage = {
  id: 'playground',
  title: 'Playground',
  icon: 'terminal',
  description: 'Call, publish and watch topics as a client of a realm.',
  isPerRealm: true,
  open(params) {
    const login = loginForm(params.realm);
    const request = requestForm(params);
    const contracts = contractsOf(params.realm);
    const submitLabel = () => (request.input.action === 'register' ? 'Register an echo' : sentence(request.input.action));
    return {
      resources: [contracts],
      view: () => html`
        ${connection && connection.realm !== params.realm
          ? alert(withMasterAlias(`The playground is still in ${connection.realm}. Leave it to join ${params.realm}.`), 'warning')
          : nothing}
        <div class="columns wide-right">
          <div class="stack">
            ${card('Session', connection
              ? sessionView(connection)
              : html`<div class="card-body">${login.view(`Join ${withMasterAlias(params.realm)}`)}</div>`)}
            ${card('Request', html`<fieldset class="card-body" ?disabled=${!connection}>${request.view(submitLabel())}</fieldset>`,
              contractPicker(contracts, request))}
          </div>
          ${card('Activity', logView(), iconButton('Clear the activity', 'eraser', clearLog))}
        </div>`,
    };
  },
};
