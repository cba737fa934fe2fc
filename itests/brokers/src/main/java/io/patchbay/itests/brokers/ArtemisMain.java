package io.patchbay.itests.brokers;

import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.spi.core.security.ActiveMQSecurityManager;

import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;

/**
 * Entry point of the Artemis process of an {@link MqttBroker}. The only argument is the
 * configuration file.
 */
final class ArtemisMain {
    private ArtemisMain() {}

    public static void main(String[] arguments) throws Exception {
        BrokerProcess.readParentCommands(line -> {});
        var settings = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of(arguments[0]))) {
            settings.load(file);
        }
        Configuration configuration =
                new ConfigurationImpl().setPersistenceEnabled(false).setSecurityEnabled(true);
        for (String listener : settings.stringPropertyNames()) {
            configuration.addAcceptorConfiguration(listener, settings.getProperty(listener));
        }
        var server = new EmbeddedActiveMQ();
        server.setConfiguration(configuration);
        server.setSecurityManager(new TestAuthenticator());
        server.start();
        System.out.println("Artemis started");
    }

    /**
     * Accepts anonymous clients and the test user's credentials, and authorizes every operation.
     */
    private static final class TestAuthenticator implements ActiveMQSecurityManager {
        @Override
        public boolean validateUser(String user, String password) {
            return user == null
                    || (MqttBroker.USER.equals(user) && MqttBroker.PASSWORD.equals(password));
        }

        @Override
        public boolean validateUserAndRole(
                String user, String password, Set<Role> roles, CheckType checkType) {
            return validateUser(user, password);
        }
    }
}
