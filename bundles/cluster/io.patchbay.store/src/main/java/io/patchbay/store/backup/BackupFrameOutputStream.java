package io.patchbay.store.backup;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Splits a stream into encrypted or checksummed frames. Closing it writes the last frame. */
final class BackupFrameOutputStream extends OutputStream {
    static final int FRAME_BYTES = 64 * 1024;

    private final DataOutputStream out;
    private final BackupFrameCipher cipher;
    private final ByteArrayOutputStream frame = new ByteArrayOutputStream(FRAME_BYTES);

    BackupFrameOutputStream(DataOutputStream out, BackupFrameCipher cipher) {
        this.out = out;
        this.cipher = cipher;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int written = 0;
        while (written < length) {
            if (frame.size() == FRAME_BYTES) {
                writeFrame(false);
            }
            int count = Math.min(length - written, FRAME_BYTES - frame.size());
            frame.write(bytes, offset + written, count);
            written += count;
        }
    }

    @Override
    public void close() throws IOException {
        writeFrame(true);
        out.flush();
    }

    private void writeFrame(boolean last) throws IOException {
        byte[] bytes = cipher.seal(frame.toByteArray(), last);
        frame.reset();
        out.writeBoolean(last);
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
