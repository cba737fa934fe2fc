import { isTemporary } from './messages.js';
import type { Scope } from './scope.js';

/** Repeats an action while its errors are temporary, until the scope ends. */
export async function retry<T>(scope: Scope, action: () => T | Promise<T>, onError: (error: unknown) => void): Promise<T> {
  for (let failures = 0; !scope.reason; failures++) {
    try {
      return await scope.wait(action());
    } catch (error) {
      if (scope.reason || !isTemporary(error)) throw error;
      if (failures > 0) onError(error); // one failure is part of every reconnect
      await scope.backOff(failures);
    }
  }
  throw scope.reason;
}
