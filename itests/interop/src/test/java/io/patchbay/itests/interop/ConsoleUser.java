package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;

import org.awaitility.core.ConditionTimeoutException;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Operates the web console by its visible labels, through {@code console-driver.js}. Each action
 * waits for its element. Not thread-safe.
 */
record ConsoleUser(Browser browser) {
    /** Clicks a button or link. While a dialog is open, only its contents are considered. */
    ConsoleUser click(String label) {
        return retry("click", label);
    }

    /** Toggles a checkbox or selects a radio button. */
    ConsoleUser choose(String label) {
        return retry("choose", label);
    }

    ConsoleUser fill(String label, String value) {
        return retry("fill", label, value);
    }

    /** Waits until the text is visible. Runs of whitespace count as one space. */
    ConsoleUser sees(String text) {
        return retry("shows", text);
    }

    /** Submits the open dialog and waits until it has closed. */
    ConsoleUser submit(String label) {
        return click(label).await("!document.querySelector('dialog[open]')");
    }

    /** Opens a page from the menu and its tabs, and waits until it has loaded its data. */
    ConsoleUser visit(String title) {
        return retry("open", title)
                .await("document.querySelector('h1').textContent === " + new TextNode(title))
                .await("!document.querySelector('.loading')");
    }

    /** Asserts that axe-core finds no violation in either theme. */
    ConsoleUser checkAccessibility() {
        assertThat(browser.evaluate("driver.violations()")).as(text()).isEmpty();
        return this;
    }

    String text() {
        return browser.evaluate("driver.scope().innerText").asText();
    }

    ConsoleUser await(String condition) {
        try {
            browser.await(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(condition + " is false on this page:\n" + text(), e);
        }
        return this;
    }

    private ConsoleUser retry(String method, String... arguments) {
        String list =
                Stream.of(arguments)
                        .map(argument -> new TextNode(argument).toString())
                        .collect(Collectors.joining(", "));
        return await("driver." + method + "(" + list + ")");
    }
}
