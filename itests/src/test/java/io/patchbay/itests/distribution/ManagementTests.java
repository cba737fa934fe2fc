package io.patchbay.itests.distribution;

/** Lists the test classes that cover management procedures over WAMP. */
public final class ManagementTests {
    public static final Class<?>[] ALL = {
        ManagementIT.class,
        RealmManagementIT.class,
        TokensIT.class,
        ClusterManagementIT.class,
        BridgeManagementIT.class,
        BrokersIT.class,
        ApiManagementIT.class,
        RpcGatewayIT.class,
        RelayIT.class,
        ConfigApplyIT.class,
        DeploymentIT.class
    };

    private ManagementTests() {}
}
