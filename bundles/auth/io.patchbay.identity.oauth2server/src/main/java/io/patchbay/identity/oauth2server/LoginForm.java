package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.identity.oauth2server.OAuthHttpMessages.Fields;
import io.patchbay.support.http.ProblemException;

import java.util.List;

/** The HTML form in which a user enters a username and password. */
final class LoginForm {
    /** The authorization request parameters that are resubmitted with the form. */
    private static final List<String> HIDDEN_FIELDS =
            List.of(
                    "client_id",
                    "redirect_uri",
                    "response_type",
                    "code_challenge",
                    "code_challenge_method",
                    "scope",
                    "state");

    private static final String HIDDEN_INPUT = "<input type=hidden name=%s value=\"%s\">";

    private static final String PAGE =
            """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>Log in</title>
            <style>
            body { font: 1rem/1.5 system-ui, sans-serif; max-width: 20rem; margin: 4rem auto }
            input, button { font: inherit; width: 100%%; box-sizing: border-box; padding: .4rem }
            label { display: block; margin: 1rem 0 }
            </style>
            %s
            </html>
            """;

    private LoginForm() {}

    static HttpResponse empty(Fields fields) {
        return page(200, form(fields, ""));
    }

    /** Returns the form after a failed login. */
    static HttpResponse retry(Fields fields) {
        return page(401, form(fields, "<p role=\"alert\">Login failed. Try again.</p>"));
    }

    static HttpResponse throttled(Fields fields) {
        String notice = "<p role=\"alert\">Too many logins have failed. Try again in a minute.</p>";
        return ProblemException.withLoginDelay(page(429, form(fields, notice)));
    }

    /** Returns the error page for an invalid authorization request. */
    static HttpResponse errorPage(String reason) {
        return page(400, "<h1>Invalid authorization request</h1><p>" + escapeHtml(reason) + "</p>");
    }

    private static String form(Fields fields, String notice) {
        var form = new StringBuilder("<h1>Log in</h1>").append(notice).append("<form method=post>");
        for (String name : HIDDEN_FIELDS) {
            form.append(HIDDEN_INPUT.formatted(name, escapeHtml(fields.get(name))));
        }
        return form.append("<label>User <input name=username autocomplete=username required>")
                .append("</label><label>Password <input name=password type=password")
                .append(" autocomplete=current-password required></label>")
                .append("<button>Log in</button></form>")
                .toString();
    }

    private static HttpResponse page(int status, String content) {
        return HttpResponse.of(status, "text/html; charset=utf-8", PAGE.formatted(content))
                .withHeader("cache-control", "no-store")
                .withHeader(
                        "content-security-policy", "default-src 'none'; style-src 'unsafe-inline'")
                .withHeader("x-frame-options", "DENY")
                .withHeader("referrer-policy", "no-referrer");
    }

    private static String escapeHtml(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
