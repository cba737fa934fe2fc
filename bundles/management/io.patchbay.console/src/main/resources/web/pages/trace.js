// A live trace. It continues while other pages are open, so that the playground can send the request.

import { api, loginEvents, path } from '../core/api.js';
import { integer, time } from '../core/format.js';
import { realmPath } from '../core/realms.js';
import { Resource } from '../core/resource.js';
import { html, nothing } from '../core/view.js';
import { alert, badge, button, card, emptyState, mono, status, truncated, withNote, wrapped } from '../ui/elements.js';
import { FieldError, Form } from '../ui/form.js';
import { perform } from '../ui/overlays.js';
import { unansweredWarning } from '../ui/report.js';
import { filteredTable } from '../ui/table.js';
import { sessionLink } from './routing.js';

const MAX_STEPS = 2000;
const DURATIONS_S = { '1 minute': 60, '5 minutes': 300, '10 minutes': 600 };
const LEVELS = {
  allowed: 'success', denied: 'danger', dropped: 'danger', routed: 'primary', bridged: 'primary', filtered: 'warning', unmatched: 'warning',
};

/** The latest trace of each realm. */
const traces = new Map();

loginEvents.addEventListener('change', () => traces.clear());

class Trace {
  steps = [];
  isRunning = true;
  skipped = 0;
  discarded = 0;
  unanswered_nodes = [];
  #target;
  #cursor = null;
  #received = 0;

  constructor(realm, { id, expires }) {
    this.#target = realmPath(realm) + path`/traces/${id}`;
    this.expires = expires;
  }

  /** Appends the new steps. */
  async read() {
    const after = this.#cursor;
    const result = await api.get(this.#target, { after }).catch((error) => this.#ifExpired(error));
    // An overlapping read has already appended them.
    if (result && after === this.#cursor) {
      const added = result.steps.map((step) => ({ ...step, index: this.#received++ }));
      this.steps = [...this.steps, ...added].sort((a, b) => a.time - b.time).slice(-MAX_STEPS);
      this.discarded = this.#received - this.steps.length;
      this.#cursor = result.cursor;
      this.isRunning = result.running || added.length > 0;
      this.skipped = result.skipped;
      this.unanswered_nodes = result.unanswered_nodes;
    }
  }

  async stop() {
    await api.delete(this.#target).catch((error) => this.#ifExpired(error));
  }

  #ifExpired(error) {
    if (error.status !== 404) {
      throw error;
    }
    this.isRunning = false;
  }
}

async function start(realm, { authid, session, uri, duration, payloads }) {
  if (!authid && !session && !uri) {
    throw new Error('Enter a URI, a user or a session.');
  }
  if (!/^\d*$/.test(session)) {
    throw new FieldError('session', 'Session ID must be a number.');
  }
  if (traces.get(realm)?.isRunning) {
    await traces.get(realm).stop();
  }
  const filter = { authid: authid || undefined, session: session ? Number(session) : undefined, uri: uri || undefined };
  const started = await api.post(`${realmPath(realm)}/traces`, { ...filter, duration: DURATIONS_S[duration], payloads });
  traces.set(realm, new Trace(realm, started));
}

function peer(realm, { peer_session: session, peer_authid: authid, peer_node: node }) {
  if (session) {
    return withNote(sessionLink({ realm, session }, truncated(authid ?? session)), node);
  }
  return node ? `node ${node}` : authid ?? '–';
}

function stepTable(realm) {
  const preciseTime = (step) => `${time(step.time)}.${String(step.time % 1000).padStart(3, '0')}`;
  const request = ({ action, request: id }) => [action, id && `request ${id}`].filter(Boolean).join(', ');
  return {
    noun: 'step',
    key: (step) => step.index,
    text: (step) => Object.values(step).join(' '),
    columns: [
      { title: 'Time', cell: (step) => withNote(mono(preciseTime(step)), truncated(step.node)) },
      { title: 'Step', cell: ({ step }) => badge(step, LEVELS[step]) },
      { title: 'Client', cell: ({ session, authid }) =>
        (session ? withNote(sessionLink({ realm, session }, truncated(authid ?? '–')), session) : authid ?? '–') },
      { title: 'URI', cell: (step) => withNote(wrapped(mono(step.uri ?? '–')), request(step)) },
      { title: 'Peer', cell: (step) => peer(realm, step) },
      { title: 'Detail', cell: ({ detail, payload }) =>
        wrapped(html`${detail}${payload ? html`<div class="payload mono">${payload}</div>` : nothing}`) },
    ],
    isDense: true,
    empty: emptyState('activity', 'No steps yet', 'Repeat the request while the trace runs.'),
  };
}

function progress(trace) {
  const stop = () => perform(async () => {
    await trace.stop();
    return 'Stopped the trace.';
  });
  const lost = trace.skipped + trace.discarded;
  return html`
    <div class="actions justify-content-between">
      ${trace.isRunning ? status(`running until ${time(trace.expires)}`, 'success') : status('ended', 'secondary')}
      ${trace.isRunning ? button('Stop', 'stop-circle', stop, 'default') : nothing}
    </div>
    ${unansweredWarning(trace)}
    ${lost ? alert(`${integer(lost)} steps are not shown. Use a narrower filter.`, 'warning') : nothing}`;
}

export const tracePage = {
  id: 'trace',
  title: 'Trace',
  icon: 'activity',
  description: 'Follow each step of the matching messages on all nodes. A trace ends by itself and is audited.',
  isPerRealm: true,
  prefersTenant: true,
  open({ realm, authid, session, uri }) {
    const steps = new Resource(async () => {
      const trace = traces.get(realm);
      if (trace?.isRunning) {
        await trace.read();
      }
      return trace?.steps ?? [];
    });
    const form = new Form([
      { name: 'uri', label: 'Procedure or topic', value: uri, placeholder: 'com.example.', isHalfWidth: true,
        help: 'A final dot makes it a prefix, and * matches every URI.' },
      { name: 'duration', label: 'Duration', type: 'select', options: Object.keys(DURATIONS_S), isHalfWidth: true },
      { name: 'authid', label: 'User', value: authid, isHalfWidth: true },
      { name: 'session', label: 'Session ID', value: session, isHalfWidth: true },
      { name: 'payloads', label: 'Show payloads', type: 'switch',
        help: 'Needs the permission patchbay.read_payloads on bondy.trace.start.' },
    ], async (values) => {
      await start(realm, values);
      await steps.load();
    });
    const stepsView = filteredTable(steps, stepTable(realm));
    return {
      resources: [steps],
      isLive: true,
      view: () => html`
        ${card('Filter', html`<div class="card-body">${form.view('Start trace')}</div>`)}
        ${traces.has(realm) ? html`${progress(traces.get(realm))}${stepsView()}` : nothing}`,
    };
  },
};
