package io.patchbay.store.file;

import org.h2.mvstore.DataUtils;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;

import java.nio.ByteBuffer;

/**
 * MVStore data types for record names and contents. They use the encoding of the built-in types,
 * but validate lengths before allocating memory.
 */
abstract class LengthCheckedDataType<T> extends BasicDataType<T> {
    static final LengthCheckedDataType<String> NAME =
            new LengthCheckedDataType<>() {
                @Override
                public int compare(String first, String second) {
                    return first.compareTo(second);
                }

                @Override
                public int getMemory(String name) {
                    return StringDataType.INSTANCE.getMemory(name);
                }

                @Override
                public void write(WriteBuffer page, String name) {
                    StringDataType.INSTANCE.write(page, name);
                }

                @Override
                public String read(ByteBuffer page) {
                    return DataUtils.readString(page, readLength(page));
                }

                @Override
                public String[] createStorage(int size) {
                    return new String[size];
                }
            };

    static final LengthCheckedDataType<byte[]> CONTENT =
            new LengthCheckedDataType<>() {
                @Override
                public int getMemory(byte[] content) {
                    return ByteArrayDataType.INSTANCE.getMemory(content);
                }

                @Override
                public void write(WriteBuffer page, byte[] content) {
                    ByteArrayDataType.INSTANCE.write(page, content);
                }

                @Override
                public byte[] read(ByteBuffer page) {
                    byte[] content = new byte[readLength(page)];
                    page.get(content);
                    return content;
                }

                @Override
                public byte[][] createStorage(int size) {
                    return new byte[size][];
                }
            };

    private static int readLength(ByteBuffer page) {
        int length = DataUtils.readVarInt(page);
        if (length < 0 || length > page.remaining()) {
            throw new IllegalStateException("invalid length " + length + " in a page");
        }
        return length;
    }
}
