package io.patchbay.spi.token;

/**
 * A reference to a stored ticket or OAuth 2 grant. Contains no usable credentials.
 *
 * @param map the store map
 * @param key the key in that map
 * @param id distinguishes the ticket or grant from a later one with the same key
 */
public record TokenRecord(String map, String key, String id) {}
