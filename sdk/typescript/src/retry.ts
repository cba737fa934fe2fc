import { CONNECTION_LOST, hasUri, isTemporary } from './messages.js';
import type { Scope } from './scope.js';

export const HISTORY_GAP = 'wamp.error.history_gap';

/**
 * Returns a function that reads the pages of a history or member list. As with a subscription, only a refusal of the
 * first request is final. A later one can pass, as when the realm is deleted and restored. A gap is a result.
 */
export function retryingReader<Page>(
  scope: Scope, read: (kwargs: object) => Promise<Page>, onError: (error: unknown) => void,
): (kwargs: object) => Promise<Page> {
  let isRestoring = false;
  const canRetry = (error: unknown) => isTemporary(error) || isRestoring && !hasUri(error, HISTORY_GAP);
  return (kwargs) => retry(scope, () => read(kwargs), onError, canRetry).finally(() => isRestoring = true);
}

/** Repeats an action while its errors are temporary, until the scope ends. */
export async function retry<T>(
  scope: Scope, action: () => T | Promise<T>, onError: (error: unknown) => void, canRetry = isTemporary,
): Promise<T> {
  for (let failures = 0; !scope.reason; failures++) {
    try {
      return await scope.wait(action());
    } catch (error) {
      if (scope.reason || !canRetry(error)) throw error;
      // One failure is part of every restart, and onStatus gets a lost connection.
      if (failures > 0 && !hasUri(error, CONNECTION_LOST)) onError(error);
      await scope.backOff(failures);
    }
  }
  throw scope.reason;
}
