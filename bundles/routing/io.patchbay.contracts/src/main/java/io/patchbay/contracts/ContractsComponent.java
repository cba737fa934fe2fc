package io.patchbay.contracts;

import io.patchbay.api.contract.Catalog;
import io.patchbay.api.contract.Contract;
import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.InterceptorScope;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.schema.SchemaCompiler;
import io.patchbay.api.store.RealmDocuments;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.Ambiguity;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Provides the catalog, its management procedures and the interceptor that validates messages. */
@Component(name = "io.patchbay.contracts", immediate = true)
public final class ContractsComponent
        implements Catalog, Interceptor, ManagementProcedures, MetricSource {
    /** Contracts describe what clients send and receive, whatever other interceptors make of it. */
    private static final int ORDER = -1000;

    private final StoredCatalog catalog;
    private final ContractValidator validator;
    private @Nullable InterceptorScope scope;
    private boolean isLoaded;

    @Activate
    public ContractsComponent(@Reference SchemaCompiler compiler) {
        this.catalog = new StoredCatalog(compiler);
        this.validator = new ContractValidator(catalog);
        catalog.listen(realm -> select());
    }

    /** Optional, because the node would reject the selected messages during a store's update. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setStore(RealmDocuments store) {
        catalog.bind(store, this::onLoaded);
    }

    private synchronized void onLoaded() {
        isLoaded = true;
        select();
    }

    void unsetStore(RealmDocuments store) {
        catalog.unbind(store);
    }

    @Override
    public synchronized void attach(InterceptorScope current) {
        scope = current;
        select();
    }

    /** Until the first selection, the node is not ready and lets no message pass. */
    private synchronized void select() {
        if (scope != null && isLoaded) {
            scope.select(validator.selectors());
        }
    }

    @Override
    public Verdict intercept(InterceptedMessage message) {
        return validator.validate(message, null);
    }

    /** Treats the ambiguity as a violation, which only an enforced contract rejects. */
    @Override
    public Verdict interceptAmbiguous(InterceptedMessage message, Ambiguity ambiguity) {
        return validator.validate(message, ambiguity);
    }

    @Override
    public int order() {
        return ORDER;
    }

    @Override
    public String name() {
        return "contracts";
    }

    @Override
    public List<Contract> list(Uri realm, Contract.Kind kind) {
        return catalog.of(realm).contracts(kind);
    }

    @Override
    public Optional<Contract> find(Uri realm, Contract.Kind kind, Uri uri) {
        return Optional.ofNullable(catalog.of(realm).find(kind, uri)).map(CatalogEntry::contract);
    }

    @Override
    public ListenerRegistration listen(Consumer<Uri> listener) {
        return catalog.listen(listener);
    }

    @Override
    public List<ManagementProcedure> procedures() {
        return Stream.concat(
                        new ContractProcedures(catalog).procedures().stream(),
                        new ReflectionProcedures(catalog).procedures().stream())
                .toList();
    }

    @Override
    public void collect(Sink sink) {
        validator.collect(sink);
    }

    @Deactivate
    void deactivate() {
        catalog.close();
    }
}
