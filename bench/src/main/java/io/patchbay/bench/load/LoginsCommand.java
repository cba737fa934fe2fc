package io.patchbay.bench.load;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.concurrent.Callable;

@Command(
        name = "logins",
        description = "Repeatedly logs in and disconnects; one operation is one login.")
final class LoginsCommand implements Callable<Integer> {
    @Mixin private LoadOptions options = new LoadOptions();

    @Option(
            names = "--at-once",
            defaultValue = "8",
            description = "number of concurrent logins; default: ${DEFAULT-VALUE}")
    private int concurrency;

    @Override
    public Integer call() {
        return options.run("logins", run -> new LoginDriver(run).measure(concurrency));
    }

    /**
     * Maintains a fixed number of concurrent logins by starting a new one whenever one succeeds.
     */
    private static final class LoginDriver implements LoadSession.Listener {
        private final LoadRun run;
        private boolean stopped;

        LoginDriver(LoadRun run) {
            this.run = run;
        }

        void measure(int concurrency) {
            run.report().put("at_once", concurrency);
            for (int i = 0; i < concurrency; i++) {
                startLogin();
            }
            run.loop().runUntil(System.nanoTime() + run.options().warmupNanos());
            run.measurement().start();
            run.loop().runUntil(System.nanoTime() + run.options().measuredNanos());
            run.measurement().stop();
            stopped = true;
            run.measurement().report(run.report(), "logins");
        }

        private void startLogin() {
            try {
                LoadSession.open(run, this);
            } catch (IOException e) {
                throw new LoadRunException("failed to connect for a login: " + e.getMessage());
            }
        }

        @Override
        public void onJoined(LoadSession session) {
            run.measurement().recordCompletion(session.startNanos(), System.nanoTime());
            session.disconnect();
            if (!stopped) {
                startLogin();
            }
        }

        /** Aborts the run, since a retry would be rejected too. */
        @Override
        public void onFailure(String reason) {
            throw new LoadRunException("login failed: " + reason);
        }
    }
}
