import { withMasterAlias } from '../core/api.js';
import { dateTime } from '../core/format.js';
import { Report } from '../core/traffic.js';
import { badge, emptyState, iconButton, jsonBlock, mono, truncated, withNote } from '../ui/elements.js';
import { showDialog } from '../ui/overlays.js';
import { reportCard } from '../ui/report.js';

/** The members that name the object of a change, most specific first. */
const TARGET_MEMBERS = ['username', 'usernames', 'name', 'id', 'roles', 'uri', 'target_authid', 'target_session', 'logger', 'cidr'];

function target(entry) {
  const { procedure, uri, target_authid: user, target_session: session } = entry;
  // The ID of a trace is random.
  const parts = procedure?.startsWith('bondy.trace.')
    ? [uri ?? [], user ? `user ${user}` : [], session ? `session ${session}` : []]
    : TARGET_MEMBERS.map((member) => entry[member] ?? []);
  return parts.flat().join(', ') || '–';
}

/** An entry of the deployer has an event, such as bondy.bundle.rejected, instead of a user, procedure and outcome. */
function outcomeOf({ event, outcome = event?.split('.').at(-1) }) {
  return badge(outcome, ['done', 'installed', 'updated', 'removed'].includes(outcome) ? 'success' : 'warning');
}

const ENTRIES = {
  title: 'Latest changes',
  member: 'entries',
  searchLabel: 'Search by user, procedure or object',
  key: (entry) => JSON.stringify(entry),
  columns: [
    { title: 'Time', cell: (entry) => withNote(dateTime(entry.time), truncated(entry.node)) },
    { title: 'User', cell: (entry) => withNote(truncated(entry.authid ?? '–'), entry.transport === 'local' ? 'on the node' : entry.remote) },
    { title: 'Operation', cell: (entry) => mono(entry.procedure ?? entry.event) },
    { title: 'Object', cell: (entry) => withNote(truncated(target(entry)), withMasterAlias(entry.target_realm) ?? entry.version) },
    { title: 'Outcome', cell: outcomeOf },
  ],
  actions: (entry) =>
    iconButton(`Show the entry of ${entry.time}`, 'info-circle', () => showDialog('Audit entry', () => jsonBlock(entry))),
  empty: emptyState('journal-text', 'No entries', 'A node that logs only to its console has none to show.'),
};

export const auditPage = {
  id: 'audit',
  title: 'Audit log',
  icon: 'journal-text',
  description: 'Who changed what, from the end of log/audit.log on every node.',
  open({ search }) {
    const report = new Report('/audit_log', { search, limit: 100 });
    return { resources: [report], isLive: true, view: () => reportCard(report, ENTRIES) };
  },
};
