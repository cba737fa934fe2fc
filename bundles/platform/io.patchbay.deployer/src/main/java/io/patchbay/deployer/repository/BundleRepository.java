package io.patchbay.deployer.repository;

import io.patchbay.spi.deploy.RequiredPlugin;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.PrivateFiles;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The jars from which the deployer chooses: those of the installed features and those in {@code
 * deploy/}.
 *
 * <p>Each jar in {@code deploy/} is copied to {@code data/bundles/} under its checksum and runs
 * from there. While a file's content is invalid or rejected, the last content that started
 * successfully stands in for it. Not thread-safe; methods block on file I/O.
 */
public final class BundleRepository {
    private static final Logger LOG = LoggerFactory.getLogger(BundleRepository.class);

    /** Why a jar does not run. A retryable rejection depends on the other bundles. */
    private record Rejection(String reason, boolean isRetryable) {}

    /** A file in {@code deploy/}. If {@code jar} is null, {@code error} gives the reason. */
    private record DeployedFile(
            String stamp, @Nullable BundleJar jar, String error, @Nullable BundleJar lastGood) {}

    /**
     * The deployed jars of a bundle at one time. Their copies must be passed to {@link #save} for
     * as long as they may be restored.
     *
     * @param usable the jars that were not rejected, including stand-ins
     * @param rejected the other jars, which are not brought back if they have been deleted
     */
    public record Snapshot(
            String name,
            List<BundleJar> usable,
            List<BundleJar> rejected,
            @Nullable BundleJar previous) {}

    private final Function<String, Optional<Path>> release;
    private final Map<String, Optional<BundleJar>> releaseJars = new HashMap<>();
    private final Path deploy;
    private final Path copies;
    private final DeployState state;
    private final Map<String, DeployedFile> files = new TreeMap<>();
    private final Map<String, Rejection> rejections = new HashMap<>();

    /** The IDs of the jars that were postponed before the restart and have not been retried. */
    private final Set<String> postponedAtStart;

    /** The checksums of the jars that do not count as good merely because they have started. */
    private final Set<String> unverified = new HashSet<>();

    private final List<BundleJar> unscanned = new ArrayList<>();
    private @Nullable BundleJar demoted;
    private List<BundleJar> shipped = List.of();

    /**
     * @param base the router's base directory
     * @param release finds the jar that this release has for a symbolic name, whether or not its
     *     feature is installed
     */
    public BundleRepository(Path base, Function<String, Optional<Path>> release) {
        this.release = release;
        deploy = base.resolve("deploy");
        copies = base.resolve("data/bundles");
        state = new DeployState(copies.resolve("state.json"));
        postponedAtStart = new HashSet<>(state.postponed.keySet());
        state.postponed.forEach((id, reason) -> rejections.put(id, new Rejection(reason, false)));
        state.quarantined.forEach((id, reason) -> rejections.put(id, new Rejection(reason, false)));
    }

    /** Returns the jars in a directory, except hidden ones, or none if it does not exist. */
    public static List<Path> list(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> nameOf(file).matches("[^.].*\\.jar"))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .toList();
        }
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }

    public void setShipped(List<BundleJar> jars) {
        shipped = jars;
    }

    /**
     * Reads the changed files of {@code deploy/}.
     *
     * @param settled the names of the files that are no longer being written, or null for all.
     *     Other files are skipped while they are invalid.
     * @param onInvalid receives the name of each newly invalid file and the reason
     */
    public void scan(@Nullable Set<String> settled, BiConsumer<String, String> onInvalid)
            throws IOException {
        List<Path> present = list(deploy);
        unscanned.clear();
        files.keySet().retainAll(present.stream().map(BundleRepository::nameOf).toList());
        for (Path path : present) {
            String name = nameOf(path);
            DeployedFile known = files.get(name);
            String stamp = "";
            try {
                var attributes = Files.readAttributes(path, BasicFileAttributes.class);
                stamp =
                        attributes.lastModifiedTime()
                                + " "
                                + attributes.size()
                                + attributes.fileKey();
                if (known == null || !known.stamp().equals(stamp)) {
                    BundleJar jar = stage(path, attributes.lastModifiedTime().toMillis());
                    inheritLastGood(jar, present);
                    files.put(name, new DeployedFile(stamp, jar, "", lastGood(name)));
                }
            } catch (InvalidBundleException | IOException e) {
                String error =
                        e instanceof InvalidBundleException invalid
                                ? invalid.getMessage()
                                : "copying it to data/bundles failed: " + e;
                if ((settled == null || settled.contains(name)) && Files.exists(path)) {
                    files.put(name, new DeployedFile(stamp, null, error, lastGood(name)));
                    onInvalid.accept(name, error);
                }
            }
        }
    }

    /** File names often contain the version, so an update may replace a file with another one. */
    private void inheritLastGood(BundleJar jar, List<Path> present) {
        state.lastGood.keySet().stream()
                .filter(file -> !present.contains(deploy.resolve(file)))
                .flatMap(file -> Stream.ofNullable(lastGood(file)))
                .filter(former -> former.name().equals(jar.name()))
                .max(BundleJar.PRECEDENCE)
                .ifPresent(former -> state.lastGood.putIfAbsent(jar.file(), former.checksum()));
    }

    private BundleJar stage(Path source, long modified) throws IOException, InvalidBundleException {
        String checksum = BundleJar.checksum(source);
        Path copy = copyOf(checksum);
        if (!Files.exists(copy) || !BundleJar.checksum(copy).equals(checksum)) {
            BundleJar.verify(source);
            copy(source, copy);
        }
        BundleJar jar = BundleJar.read(copy, nameOf(source), modified);
        if (!jar.checksum().equals(checksum)) {
            throw new InvalidBundleException("it changed while it was being copied");
        }
        return jar;
    }

    private Path copyOf(String checksum) {
        return copies.resolve(checksum + ".jar");
    }

    private static void copy(Path source, Path target) throws IOException {
        PrivateFiles.writeAtomically(
                target, channel -> Files.copy(source, Channels.newOutputStream(channel)));
    }

    private @Nullable BundleJar lastGood(String file) {
        return retained(state.lastGood.get(file), file);
    }

    private @Nullable BundleJar retained(@Nullable String checksum, String file) {
        try {
            BundleJar jar = checksum == null ? null : BundleJar.read(copyOf(checksum), file, 0);
            if (jar != null && !jar.checksum().equals(checksum)) {
                throw new InvalidBundleException("it does not match its checksum");
            }
            return jar;
        } catch (InvalidBundleException e) {
            LOG.warn("The retained copy of {} is unusable: {}", file, e.getMessage());
            return null;
        }
    }

    /** Returns the usable and the rejected jars, with those of the features first. */
    public List<BundleJar> jars() {
        var jars = new ArrayList<>(shipped);
        for (DeployedFile file : files.values()) {
            BundleJar jar = file.jar();
            if (jar != null) {
                jars.add(jar);
            }
            BundleJar lastGood = file.lastGood();
            if (lastGood != null && needsStandIn(jar, lastGood)) {
                jars.add(lastGood);
            }
        }
        for (BundleJar deployed : List.copyOf(jars.subList(shipped.size(), jars.size()))) {
            newerInRelease(deployed)
                    .filter(newer -> !jars.contains(newer))
                    .ifPresent(jars::addFirst);
        }
        return jars;
    }

    /** A connector that was copied from an earlier release must not outlive the upgrade. */
    private Optional<BundleJar> newerInRelease(BundleJar deployed) {
        return releaseJars
                .computeIfAbsent(
                        deployed.name(),
                        name -> release.apply(name).flatMap(BundleRepository::readShipped))
                .filter(jar -> jar.name().equals(deployed.name()))
                .filter(jar -> jar.version().compareTo(deployed.version()) > 0);
    }

    private static Optional<BundleJar> readShipped(Path path) {
        try {
            return Optional.of(BundleJar.shipped(path));
        } catch (InvalidBundleException e) {
            return Optional.empty(); // the jars of unused features may have been deleted
        }
    }

    private boolean needsStandIn(@Nullable BundleJar current, BundleJar lastGood) {
        return current == null
                || isDemoted(current)
                || (rejection(current).isPresent() && !current.hasContentOf(lastGood));
    }

    /** Returns the jar that should run for each symbolic name. */
    public Map<String, BundleJar> selected() {
        var selected = new TreeMap<String, BundleJar>();
        jars().stream()
                .filter(jar -> rejection(jar).isEmpty())
                .sorted(
                        Comparator.comparing((BundleJar jar) -> !isDemoted(jar))
                                .thenComparing(BundleJar.PRECEDENCE))
                .forEach(jar -> selected.put(jar.name(), jar));
        return selected;
    }

    /** Returns whether a jar would be selected if the other jars of its bundle were rejected. */
    public boolean canFallBackTo(BundleJar jar) {
        return usableJars().anyMatch(jar::hasContentOf);
    }

    /** Returns the jar that would be selected if the given one were rejected. */
    public Optional<BundleJar> fallbackOf(BundleJar jar) {
        return usableJars()
                .filter(other -> other.name().equals(jar.name()) && !other.hasContentOf(jar))
                .max(BundleJar.PRECEDENCE);
    }

    private Stream<BundleJar> usableJars() {
        Stream<BundleJar> standIns =
                files.values().stream().flatMap(file -> Stream.ofNullable(file.lastGood()));
        return Stream.concat(jars().stream(), standIns).filter(jar -> rejection(jar).isEmpty());
    }

    /** Gives one jar the lowest precedence of its bundle, until this is called with null. */
    public void demote(@Nullable BundleJar jar) {
        demoted = jar;
    }

    private boolean isDemoted(BundleJar jar) {
        return demoted != null && demoted.hasContentOf(jar);
    }

    /**
     * Keeps the fallbacks of the connectors that have never run here until {@link #verified}.
     *
     * @return their symbolic names, and the names of invalid files that may be such connectors
     */
    public Set<String> markNewConnectors() throws IOException {
        var names = new TreeSet<String>();
        for (var file : files.entrySet()) {
            BundleJar jar = file.getValue().jar();
            if (jar == null && file.getValue().lastGood() == null) {
                names.add(file.getKey());
            } else if (jar != null
                    && !state.lastGood.containsValue(jar.checksum())
                    && jar.mayBeConnector()) {
                unverified.add(jar.checksum());
                names.add(jar.name());
            }
        }
        return names;
    }

    public boolean isUnverified(BundleJar jar) {
        return unverified.contains(jar.checksum());
    }

    /** Records the new connectors among the running jars as good. */
    public void verified(List<BundleJar> running) {
        List<BundleJar> accepted = running.stream().filter(this::isUnverified).toList();
        unverified.clear();
        accepted.forEach(jar -> started(jar, fallbackOf(jar).orElse(null)));
    }

    /** Returns why each file that is not a bundle is invalid, by file name. */
    public Map<String, String> invalidFiles() {
        var errors = new TreeMap<String, String>();
        files.forEach((name, file) -> errors.put(name, file.error()));
        errors.values().removeIf(String::isEmpty);
        return errors;
    }

    /** Returns why each plug-in of a kind is rejected or invalid, by symbolic name. */
    public Map<String, String> unusablePlugins(RequiredPlugin.Kind kind) {
        var problems = new TreeMap<String, String>();
        invalidFiles()
                .forEach(
                        (file, error) ->
                                PluginDetector.nameOfInvalid(kind, deploy.resolve(file))
                                        .ifPresent(name -> problems.put(name, error)));
        for (BundleJar jar : jars()) {
            if (jar.plugins().containsKey(kind)) {
                rejection(jar).ifPresent(reason -> problems.put(jar.name(), reason));
            }
        }
        return problems;
    }

    public Optional<String> rejection(BundleJar jar) {
        return Optional.ofNullable(rejections.get(jar.id())).map(Rejection::reason);
    }

    /**
     * Excludes a jar until its file changes or the router restarts.
     *
     * @param isRetryable whether {@link #retryRejected} also ends the exclusion
     */
    public void reject(BundleJar jar, String reason, boolean isRetryable) {
        rejections.put(jar.id(), new Rejection(reason, isRetryable));
    }

    /** Excludes a jar until its file changes, even after a restart. */
    public void quarantine(BundleJar jar, String reason) {
        reject(jar, reason, false);
        state.quarantined.put(jar.id(), reason);
        state.postponed.remove(jar.id());
    }

    /**
     * Excludes a jar that would break a dependent until {@link #retryRejected}, or after a restart
     * until {@link #retryPostponed}. It can be checked only against dependents that run.
     */
    public void postpone(BundleJar jar, String reason) {
        reject(jar, reason, true);
        state.postponed.put(jar.id(), reason);
    }

    /**
     * Makes the jars eligible again that were postponed before the restart, together with the
     * dependents that need them.
     *
     * @return whether there were any
     */
    public boolean retryPostponed() {
        if (postponedAtStart.isEmpty()) {
            return false;
        }
        rejections.keySet().removeAll(postponedAtStart);
        postponedAtStart.clear();
        retryRejected();
        return true;
    }

    /** Makes the jars eligible again that were rejected because of other bundles. */
    public void retryRejected() {
        rejections.values().removeIf(Rejection::isRetryable);
    }

    /** Records that a jar has started successfully. */
    public void started(BundleJar jar, @Nullable BundleJar replaced) {
        state.postponed.remove(jar.id());
        if (isUnverified(jar)) {
            return;
        }
        if (replaced != null && !replaced.hasContentOf(jar) && !isUnverified(replaced)) {
            state.previous.put(jar.name(), replaced.checksum());
        }
        setLastGood(jar.file(), jar);
    }

    private void setLastGood(String name, BundleJar jar) {
        DeployedFile file = files.get(name);
        if (file != null && !jar.checksum().equals(state.lastGood.put(name, jar.checksum()))) {
            files.put(
                    name, new DeployedFile(file.stamp(), file.jar(), file.error(), lastGood(name)));
        }
    }

    /**
     * Validates a jar and writes it to {@code deploy/<name>-<version>.jar}. Like the other changes
     * to that directory, it takes effect with the next {@link #scan}.
     *
     * @param beforeWrite receives the symbolic name, and may throw to refuse the jar
     */
    public BundleJar add(byte[] content, Consumer<String> beforeWrite)
            throws IOException, InvalidBundleException {
        Path upload = copies.resolve("upload.tmp");
        // The jar is kept in deploy/, among the copies and in the cache of the framework.
        Disk.requireRoom(upload, 3L * content.length);
        PrivateFiles.writeAtomically(upload, content);
        try {
            BundleJar.verify(upload);
            BundleJar jar = BundleJar.read(upload, "", 0);
            beforeWrite.accept(jar.name());
            unscanned.add(write(jar));
            return unscanned.getLast();
        } finally {
            Files.delete(upload);
        }
    }

    private BundleJar write(BundleJar jar) throws IOException {
        String file = jar.name() + "-" + jar.version() + ".jar";
        copy(jar.path(), deploy.resolve(file));
        return new BundleJar(
                jar.name(), jar.version(), jar.path(), jar.checksum(), file, 0, jar.plugins());
    }

    /**
     * Deletes the jars of a bundle, or an invalid file of that name, from {@code deploy/}.
     *
     * @return whether there was any
     */
    public boolean remove(String name) throws IOException {
        boolean found =
                invalidFiles().containsKey(name) && Files.deleteIfExists(deploy.resolve(name));
        for (BundleJar jar : jars()) {
            if (jar.name().equals(name) && !jar.isShipped()) {
                found |= Files.deleteIfExists(deploy.resolve(jar.file()));
            }
        }
        return found;
    }

    /**
     * Changes {@code deploy/} so that the previous version of a bundle takes precedence: deletes
     * the jars that would supersede it, and restores its file if that no longer exists.
     *
     * @return the previous version, or empty if there is none that could take precedence
     */
    public Optional<BundleJar> rollBack(String name) throws IOException {
        List<BundleJar> jars = jarsOf(name);
        BundleJar previous = rollbackTarget(name).orElse(null);
        if (previous == null) {
            return Optional.empty();
        }
        BundleJar restored = jars.contains(previous) ? previous : write(previous);
        clearRejection(restored);
        for (BundleJar jar : jars) {
            if (couldSupersede(jar, restored)) {
                Files.deleteIfExists(deploy.resolve(jar.file()));
            }
        }
        return Optional.of(restored);
    }

    /**
     * Deletes the rejected updates of a bundle, and restores the files that they have overwritten.
     *
     * @return the version that runs instead, or empty if there is none or no update was rejected
     */
    public Optional<BundleJar> discardRejectedUpdates(String name) throws IOException {
        BundleJar working = selected().get(name);
        if (working == null) {
            return Optional.empty();
        }
        List<BundleJar> updates =
                snapshot(name).rejected().stream()
                        .filter(jar -> jar.version().compareTo(working.version()) >= 0)
                        .toList();
        for (BundleJar jar : updates) {
            if (jar.file().equals(working.file())) {
                copy(working.path(), deploy.resolve(jar.file()));
            } else {
                Files.deleteIfExists(deploy.resolve(jar.file()));
            }
        }
        return updates.isEmpty() ? Optional.empty() : Optional.of(working);
    }

    /** Returns the jar that {@link #rollBack} would restore. */
    public Optional<BundleJar> rollbackTarget(String name) {
        List<BundleJar> jars = jarsOf(name);
        return Optional.ofNullable(previous(name, jars))
                .filter(previous -> !isSupersededByFeature(previous, jars));
    }

    private List<BundleJar> jarsOf(String name) {
        return jars().stream().filter(jar -> jar.name().equals(name)).toList();
    }

    private void clearRejection(BundleJar jar) {
        rejections.remove(jar.id());
        state.quarantined.remove(jar.id());
    }

    /** Returns whether {@link #add} has written a file of a bundle since the last scan. */
    public boolean awaitsScan(String name) {
        return unscanned.stream()
                .anyMatch(
                        jar -> jar.name().equals(name) && Files.exists(deploy.resolve(jar.file())));
    }

    /** Returns whether {@link #remove} would find a file. */
    public boolean isDeployed(String name) {
        return invalidFiles().containsKey(name)
                || jarsOf(name).stream().anyMatch(jar -> !jar.isShipped());
    }

    public boolean isWritable() {
        return Files.isWritable(deploy) || Files.notExists(deploy);
    }

    /**
     * Lets a running jar, whose file was deleted, stand in for the one that failed to replace it.
     */
    public void keepRunning(BundleJar running, BundleJar failed) {
        if (!running.isShipped()) {
            setLastGood(failed.file(), running);
        }
    }

    public Snapshot snapshot(String name) {
        List<BundleJar> deployed = jarsOf(name).stream().filter(jar -> !jar.isShipped()).toList();
        return new Snapshot(
                name,
                deployed.stream().filter(jar -> rejection(jar).isEmpty()).toList(),
                deployed.stream().filter(jar -> rejection(jar).isPresent()).toList(),
                previous(name, jarsOf(name)));
    }

    /** Reverts the changes to the files and the rollback target of a bundle since a snapshot. */
    public void restore(Snapshot snapshot) throws IOException {
        List<BundleJar> current = jarsOf(snapshot.name());
        var kept = new HashSet<String>();
        snapshot.rejected().stream().filter(current::contains).forEach(jar -> kept.add(jar.file()));
        for (BundleJar jar : snapshot.usable()) {
            clearRejection(jar);
            if (kept.add(jar.file()) && !current.contains(jar)) {
                Path file = deploy.resolve(jar.file());
                copy(jar.path(), file);
                // The time decides between equal versions.
                Files.setLastModifiedTime(file, FileTime.fromMillis(jar.modified()));
            }
        }
        for (BundleJar jar : current) {
            if (!jar.isShipped() && !kept.contains(jar.file())) {
                Files.deleteIfExists(deploy.resolve(jar.file()));
            }
        }
        BundleJar previous = snapshot.previous();
        state.previous.compute(
                snapshot.name(), (name, checksum) -> previous == null ? null : previous.checksum());
    }

    /** The jar of a feature cannot be deleted, so an older version could never run beside it. */
    private static boolean isSupersededByFeature(BundleJar previous, List<BundleJar> jars) {
        return jars.stream()
                .filter(BundleJar::isShipped)
                .anyMatch(jar -> jar.version().compareTo(previous.version()) > 0);
    }

    /** Includes an equal version, because the modification time would decide between the two. */
    private static boolean couldSupersede(BundleJar jar, BundleJar restored) {
        boolean isOtherFile = !jar.isShipped() && !jar.file().equals(restored.file());
        return isOtherFile && jar.version().compareTo(restored.version()) >= 0;
    }

    private @Nullable BundleJar previous(String name, List<BundleJar> jars) {
        String checksum = state.previous.get(name);
        Optional<BundleJar> present =
                jars.stream().filter(jar -> jar.checksum().equals(checksum)).findFirst();
        return present.orElseGet(() -> retained(checksum, name + ".jar"));
    }

    /** Persists the history and deletes the copies that neither it nor a bundle in use needs. */
    public void save(Collection<BundleJar> inUse) {
        List<BundleJar> jars = jars();
        List<String> ids = jars.stream().map(BundleJar::id).toList();
        rejections.keySet().retainAll(ids);
        state.quarantined.keySet().retainAll(ids);
        state.postponed.keySet().retainAll(ids);
        state.lastGood.keySet().retainAll(files.keySet());
        state.previous.keySet().retainAll(jars.stream().map(BundleJar::name).toList());
        var needed = new HashSet<Path>();
        Stream.concat(jars.stream(), inUse.stream()).forEach(jar -> needed.add(jar.path()));
        Stream.concat(state.lastGood.values().stream(), state.previous.values().stream())
                .forEach(checksum -> needed.add(copyOf(checksum)));
        try {
            for (Path copy : state.save() ? list(copies) : List.<Path>of()) {
                if (!needed.contains(copy)) {
                    Files.delete(copy);
                }
            }
        } catch (IOException e) {
            LOG.warn("Failed to delete an unused bundle in {}: {}", copies, e.toString());
        }
    }
}
