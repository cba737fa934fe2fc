/**
 * End-to-end tests that control the built distribution as an operator would: through its script,
 * files and signals.
 */
package io.patchbay.itests.distribution;
