package io.patchbay.bench.load;

import picocli.CommandLine.Command;

/** Drives a router with one workload and prints one JSON line. */
@Command(
        name = "load",
        description = "Drives a router with one workload and prints one JSON line.",
        subcommands = {
            RpcCommand.class,
            PubSubCommand.class,
            PublishCommand.class,
            FillCommand.class,
            ReplayCommand.class,
            BroadcastCommand.class,
            IdleCommand.class,
            JoinsCommand.class,
            LoginsCommand.class,
            StormCommand.class,
            SubscriptionsCommand.class,
            MqttCommand.class
        },
        synopsisSubcommandLabel =
                "(rpc | pubsub | publish | fill | replay | broadcast | idle | joins | logins | storm"
                        + " | subscriptions | mqtt)")
public final class LoadCommand {}
