package io.patchbay.itests.interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.InterceptorScope;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Selector;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** A plug-in that turns the coupon in a call of {@code shop.total} into a discount. */
public final class DiscountInterceptor implements Interceptor {
    @Override
    public void attach(InterceptorScope scope) {
        scope.select(List.of(Selector.of(MatchPolicy.EXACT, "shop.total", MessageKind.CALL)));
    }

    @Override
    public Verdict intercept(InterceptedMessage message) {
        Object coupon = message.payload().kwargs().get("coupon");
        if (coupon == null) {
            return Verdict.accept();
        }
        return coupon.equals(message.session().identity().authid())
                ? Verdict.replace(Payload.of(message.payload().args(), Map.of("discount", 10L)))
                : Verdict.reject(Uri.of("shop.error.coupon"), "the coupon is for another user");
    }

    /** Writes a bundle with this class as its component. */
    static Path writeBundle(Path file) throws IOException {
        String name = DiscountInterceptor.class.getName();
        var manifest = new Manifest();
        Map.of(
                        "Manifest-Version", "1.0",
                        "Bundle-ManifestVersion", "2",
                        "Bundle-SymbolicName", "acme.discount",
                        "Bundle-Version", "1",
                        "Import-Package",
                                "io.patchbay.api.intercept,io.patchbay.api.session,io.patchbay.wamp",
                        "Service-Component", "component.xml")
                .forEach(manifest.getMainAttributes()::putValue);
        String descriptor =
                """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="discount">
                  <implementation class="%s"/>
                  <service><provide interface="%s"/></service>
                </scr:component>
                """;
        String classFile = name.replace('.', '/') + ".class";
        try (var jar = new JarOutputStream(Files.newOutputStream(file), manifest);
                var content = DiscountInterceptor.class.getResourceAsStream("/" + classFile)) {
            jar.putNextEntry(new JarEntry(classFile));
            content.transferTo(jar);
            jar.putNextEntry(new JarEntry("component.xml"));
            jar.write(descriptor.formatted(name, Interceptor.class.getName()).getBytes(UTF_8));
        }
        return file;
    }
}
