/** Hot deployment tests that run inside an OSGi framework with Pax Exam. */
package io.patchbay.itests.hotdeploy;
