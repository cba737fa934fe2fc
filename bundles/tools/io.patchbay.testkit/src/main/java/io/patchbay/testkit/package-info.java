/**
 * JUnit 5 contract tests, test doubles and a router for tests. A plug-in's test class extends the
 * contract for its kind and inherits the tests.
 *
 * <ul>
 *   <li>Connectors: {@link ConnectorContract}, or {@link BidirectionalConnectorContract} if there
 *       is also a source, with {@link RecordingRecordHandler}.
 *   <li>Authentication methods: {@link AuthMethodContract} or {@link TokenMethodContract}, with
 *       {@link TestPrincipal}.
 *   <li>Interceptors: {@link InterceptorContract}.
 *   <li>Serializers: {@link SerializerContract}, with {@link SampleValues} and {@link
 *       DiagnosticNotation}.
 *   <li>Transports: {@link TransportContract}, with {@link RecordingAcceptor} and {@link
 *       StubSerializer}.
 *   <li>Applications and packaged plug-ins: {@link TestRouter}, which runs a real router.
 *   <li>Users of the router's services: {@link ManualLoop} and {@link TestClient}.
 * </ul>
 */
@Export
@Version("1.0.0")
@NullMarked
package io.patchbay.testkit;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
