package io.patchbay.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.joining;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

import io.patchbay.testsupport.SourceTree;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the SDK with its recorded baseline. The declarations are formatted here, because the
 * JDK's own descriptions vary between its releases.
 */
@Tag("slow")
class ApiBaselineTest {
    private static final Path BASELINE = SourceTree.root().resolve("itests/compatibility/api.txt");
    private static final String VERSIONING = "org.osgi.annotation.versioning.";
    private static final int VISIBLE = Modifier.PUBLIC | Modifier.PROTECTED;
    private static final int RECORDED_MODIFIERS =
            Modifier.PROTECTED | Modifier.ABSTRACT | Modifier.STATIC | Modifier.FINAL;

    /** Depends on the heap size. */
    private static final String COMPUTED_FIELD = "DEFAULT_LIMIT_BYTES";

    @Test
    void apiMatchesBaseline() throws Exception {
        String current = describeApi();
        if (System.getProperty("samples.update") != null) {
            Files.writeString(BASELINE, current);
        }
        assertThat(BASELINE)
                .as("see \"Changing the plug-in API\" in CONTRIBUTING.md")
                .hasContent(current);
    }

    private static String describeApi() throws IllegalAccessException {
        var sections = new TreeMap<String, String>();
        // Unlike reflection, ArchUnit sees the OSGi annotations.
        var importer =
                new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests());
        for (JavaClass type :
                importer.importPackages(
                        "io.patchbay.api", "io.patchbay.wamp", "io.patchbay.testkit")) {
            if (type.getPackageName().endsWith(".internal")) {
                continue;
            }
            if (type.getSimpleName().equals("package-info")) {
                Object version =
                        type.getAnnotationOfType(VERSIONING + "Version").get("value").orElseThrow();
                sections.put(
                        type.getPackageName(),
                        "package " + type.getPackageName() + " " + version + "\n");
            } else if (isVisible(type.reflect())) {
                String role =
                        type.isAnnotatedWith(VERSIONING + "ProviderType") ? "@ProviderType " : "";
                sections.put(type.getName(), role + describeType(type.reflect()));
            }
        }
        return String.join("\n", sections.values());
    }

    private static String describeType(Class<?> type) throws IllegalAccessException {
        var lines = new ArrayList<String>();
        if (!type.isRecord()
                && !type.isEnum()
                && type.getSuperclass() != null
                && type.getSuperclass() != Object.class) {
            lines.add("extends " + type.getGenericSuperclass().getTypeName());
        }
        for (Type parent : type.getGenericInterfaces()) {
            lines.add((type.isInterface() ? "extends " : "implements ") + parent.getTypeName());
        }
        for (Field field : type.getDeclaredFields()) {
            if (isVisible(field)) {
                lines.add(describeField(field));
            }
        }
        Stream.<Executable>concat(
                        Stream.of(type.getDeclaredConstructors()),
                        Stream.of(type.getDeclaredMethods()))
                .filter(member -> isVisible(member) && !isImplied(member))
                .forEach(member -> lines.add(describeExecutable(member)));
        return kind(type)
                + " "
                + type.getName()
                + typeParameters(type.getTypeParameters())
                + "\n"
                + lines.stream()
                        .map(line -> "  " + withoutPackages(line) + "\n")
                        .sorted()
                        .collect(joining());
    }

    private static String kind(Class<?> type) {
        if (type.isEnum()) {
            return "enum";
        } else if (type.isRecord()) {
            return "record";
        }
        return (type.isSealed() ? "sealed " : "")
                + (type.isInterface() ? "interface" : modifiers(type.getModifiers()) + "class");
    }

    /** Includes the value of a constant, because the compiler copies it into plug-ins. */
    private static String describeField(Field field) throws IllegalAccessException {
        String text =
                modifiers(field.getModifiers())
                        + field.getGenericType().getTypeName()
                        + " "
                        + field.getName();
        if (Modifier.isStatic(field.getModifiers())
                && (field.getType().isPrimitive() || field.getType() == String.class)
                && !field.getName().equals(COMPUTED_FIELD)) {
            field.setAccessible(true);
            return text + " = " + field.get(null);
        }
        return text;
    }

    private static String describeExecutable(Executable member) {
        var text = new StringBuilder(modifiers(member.getModifiers()));
        if (member.getTypeParameters().length > 0) {
            text.append(typeParameters(member.getTypeParameters())).append(' ');
        }
        text.append(
                member instanceof Method method
                        ? method.getGenericReturnType().getTypeName() + " " + method.getName()
                        : "new");
        String parameters = names(member.getGenericParameterTypes());
        text.append('(')
                .append(member.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters)
                .append(')');
        if (member.getExceptionTypes().length > 0) {
            text.append(" throws ").append(names(member.getGenericExceptionTypes()));
        }
        if (member instanceof Method method && method.getDefaultValue() != null) {
            Object value = method.getDefaultValue();
            text.append(" default ")
                    .append(
                            value instanceof Object[] array
                                    ? Arrays.toString(array)
                                    : "'" + value + "'");
        }
        return text.toString();
    }

    private static boolean isVisible(Class<?> type) {
        return (type.getModifiers() & VISIBLE) != 0
                && (type.getEnclosingClass() == null || isVisible(type.getEnclosingClass()));
    }

    private static boolean isVisible(Member member) {
        return (member.getModifiers() & VISIBLE) != 0 && !member.isSynthetic();
    }

    /** Returns whether every object, or every enum, has the method. */
    private static boolean isImplied(Executable member) {
        String signature = member.getName() + "/" + member.getParameterCount();
        return List.of("equals/1", "hashCode/0", "toString/0").contains(signature)
                || (member.getDeclaringClass().isEnum()
                        && List.of("values/0", "valueOf/1").contains(signature));
    }

    private static String modifiers(int modifiers) {
        return (Modifier.toString(modifiers & RECORDED_MODIFIERS) + " ").stripLeading();
    }

    private static String typeParameters(TypeVariable<?>[] variables) {
        return variables.length == 0
                ? ""
                : Stream.of(variables)
                        .map(
                                variable ->
                                        variable.getName()
                                                + " extends "
                                                + names(variable.getBounds()))
                        .collect(joining(", ", "<", ">"));
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName).collect(joining(", "));
    }

    private static String withoutPackages(String text) {
        return text.replaceAll(
                "\\b(java|io\\.patchbay\\.(api|wamp|testkit))(\\.[a-z]+)*\\.(?=[A-Z])", "");
    }
}
