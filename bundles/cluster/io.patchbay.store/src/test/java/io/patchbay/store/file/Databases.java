package io.patchbay.store.file;

import java.sql.SQLException;

/** Gives tests in other packages access to a store's connection. */
public final class Databases {
    private Databases() {}

    /** Makes SQLite report a full disk if the file has to grow, until it is opened again. */
    public static void fillDisk(Database database) throws SQLException {
        database.execute("PRAGMA max_page_count = 1");
    }

    public static String pragma(Database database, String name) throws SQLException {
        return database.queryValue("PRAGMA " + name);
    }
}
