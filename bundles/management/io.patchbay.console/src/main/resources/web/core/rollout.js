// Applies a change to one node after the other, and undoes it at the first failure, like the
// command line's Rollout. The nodes judge the change and keep what is needed to undo it.

import { api } from './api.js';

export async function memberNames() {
  const { nodes, unanswered_nodes: others } = await api.get('/cluster/bundles');
  return [...nodes, ...others].sort();
}

/** Selects the nodes that do not run the one previous version which all of them can have. */
export function needingRollback(all) {
  const targets = [...new Set(all.map((node) => node.previous))]
    .filter((target) => target && all.every((node) => [node.running, node.previous].includes(target)));
  if (targets.length !== 1) {
    throw new Error('The nodes have no common previous version.');
  }
  const steps = all.filter((node) => node.running !== targets[0]);
  if (!steps.length) {
    throw new Error('The bundle has already been rolled back.');
  }
  return steps;
}

const failure = (node, cause, outcome) =>
  new Error(`The rollout failed on node ${node}: ${cause.message.replace(/\.$/, '')}. ${outcome}`);

async function restore(checkpoints, changed, report) {
  const failures = [];
  for (const { node, id } of changed) {
    report(node, 'restoring');
    try {
      const attempt = () => api.post(`${checkpoints}/${encodeURIComponent(id)}/restore`, undefined, { node });
      await attempt().catch(attempt).catch(attempt); // an overloaded node can let a request time out
      report(node, 'restored');
    } catch (error) {
      report(node, 'not restored');
      failures.push(`Failed to restore node ${node}: ${error.message}`);
    }
  }
  return failures.join('; ');
}

/**
 * @param change.subject "bundle" or "feature"
 * @param change.bundle the bundle that the checkpoints describe, if select needs that
 * @param change.select returns the checkpoints of the nodes that need the change
 * @param change.send receives the query parameters and sends the request
 * @param report receives a node and its new state
 */
export async function rollOut({ subject, bundle, select = (all) => all, send }, report) {
  const checkpoints = `/${subject}_checkpoints`;
  const all = [];
  const { nodes, unanswered_nodes: unanswered, differences } = await api.get('/cluster/bundles');
  if (unanswered.length) {
    throw failure(unanswered[0], new Error('it did not answer'), 'No node was changed.');
  }
  const undone = differences.length ? 'Its changes were undone, but the nodes differed before it.' : 'All changes were undone.';
  for (const node of nodes) {
    try {
      all.push({ ...await api.post(checkpoints, undefined, { node, bundle }), node });
      report(node, 'unchanged');
    } catch (error) {
      throw failure(node, error, 'No node was changed.');
    }
  }
  const changed = [];
  let result;
  for (const step of select(all)) {
    changed.unshift(step); // a failed node may have a rejected jar, or only its answer may be lost
    report(step.node, 'changing');
    try {
      result = await send({ node: step.node, checkpoint: step.id });
    } catch (error) {
      throw failure(step.node, error, await restore(checkpoints, changed, report) || undone);
    }
    report(step.node, 'done');
  }
  const joined = (await memberNames()).find((node) => !nodes.includes(node));
  if (joined) {
    throw failure(joined, new Error('it joined during the rollout'), 'The other nodes were changed. Repeat the rollout.');
  }
  return result;
}
