/** Fuzz tests that verify that malformed input affects only the connection that sent it. */
package io.patchbay.itests.fuzz;
