import { api, path } from '../core/api.js';
import { Resource } from '../core/resource.js';
import { html } from '../core/view.js';
import { badge, button, emptyState, iconButton, mono } from '../ui/elements.js';
import { formDialog, perform } from '../ui/overlays.js';
import { filteredTable } from '../ui/table.js';

const LEVELS = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'OFF'];

function setLevel(current = { level: 'DEBUG' }) {
  formDialog({
    title: 'Set a log level',
    fields: [
      { name: 'logger', label: 'Logger', value: current.logger, placeholder: 'io.patchbay.bridge', isRequired: true,
        help: 'A package name or ROOT. Set io.patchbay.access to INFO for the HTTP access log.' },
      { name: 'level', label: 'Level', type: 'select', options: LEVELS, value: current.level },
    ],
    action: async ({ logger, level }) => {
      await api.put(path`/log_levels/${logger}`, { level });
      return `Set ${logger} to ${level}.`;
    },
  });
}

function reset({ logger }) {
  perform(async () => {
    await api.delete(path`/log_levels/${logger}`);
    return `Reset ${logger} to its configured level.`;
  });
}

const LOGGERS = {
  noun: 'logger',
  key: (row) => row.logger,
  text: (row) => row.logger,
  columns: [
    { title: 'Logger', cell: (row) => mono(row.logger) },
    { title: 'Level', cell: ({ level }) => badge(level, ['TRACE', 'DEBUG'].includes(level) ? 'warning' : 'secondary') },
  ],
  actions: (row) => html`
    ${iconButton(`Reset ${row.logger}`, 'arrow-counterclockwise', () => reset(row))}
    ${iconButton(`Edit ${row.logger}`, 'pencil', () => setLevel(row))}`,
  empty: emptyState('journal-text', 'No loggers'),
};

export const logLevelsPage = {
  id: 'log-levels',
  title: 'Log levels',
  icon: 'journal-text',
  description: 'Changes apply to this node until it restarts.',
  open() {
    const loggers = new Resource(() => api.get('/log_levels'));
    return {
      resources: [loggers],
      actions: () => button('Set level', 'plus-lg', () => setLevel()),
      view: filteredTable(loggers, LOGGERS),
    };
  },
};
