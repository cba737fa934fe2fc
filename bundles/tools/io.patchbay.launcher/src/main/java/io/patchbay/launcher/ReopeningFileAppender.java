package io.patchbay.launcher;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Opens its file again after another program, such as logrotate, has renamed or deleted it.
 * Thread-safe.
 */
final class ReopeningFileAppender extends RollingFileAppender<ILoggingEvent> {
    /** Keeps the check from mistaking a rollover in another thread for a foreign one. */
    private final Lock appendLock = new ReentrantLock();

    private volatile @Nullable Object openedFileKey;

    @Override
    public void openFile(String fileName) throws IOException {
        super.openFile(fileName);
        openedFileKey = currentFileKey();
    }

    @Override
    protected void subAppend(ILoggingEvent event) {
        appendLock.lock();
        try {
            reopenIfMoved();
            super.subAppend(event);
        } finally {
            appendLock.unlock();
        }
    }

    private void reopenIfMoved() {
        if (Objects.equals(openedFileKey, currentFileKey())) {
            return;
        }
        try {
            openFile(getFile());
        } catch (IOException e) {
            addError("Failed to reopen " + getFile() + "; writing to the former file", e);
        }
    }

    private @Nullable Object currentFileKey() {
        try {
            return Files.readAttributes(Path.of(getFile()), BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return null;
        }
    }
}
