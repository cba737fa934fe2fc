# shellcheck shell=sh
# Functions that ./run, ./test and .ci/run share. The working directory is the root of the repository.

MIN_JAVA_VERSION=21
DISTRIBUTION=distribution/target/patchbay-$(sed -n 's|^  <version>\(.*\)</version>.*|\1|p' pom.xml)

die() {
    printf '%s\n' "$@" >&2
    exit 1
}

# Prints the comment at the top of the script $1.
usage() {
    sed -n '1d; /^#/!q; s/^# \{0,1\}//p' "$1"
}

# Prints the feature version (21, 25, ...) of the JDK in directory $1, or 0 if there is none.
jdk_version() {
    version=
    if [ -x "$1/bin/javac" ] && [ -r "$1/release" ]; then
        version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")
    fi
    echo "${version:-0}"
}

# Keeps JAVA_HOME if it names a supported JDK, and otherwise sets it to the newest one, as bin/patchbay does. Maven
# also works on an older Java, but then starts javac for each module, which takes about three times as long.
select_jdk() {
    [ "$(jdk_version "${JAVA_HOME:-}")" -lt $MIN_JAVA_VERSION ] || return 0
    newest=0
    # The java on the PATH may be a link or the shim of a version manager, so it is asked for its directory.
    on_path=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p') || true
    for jdk in "$on_path" /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/*jdk* \
        "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* /Library/Java/JavaVirtualMachines/*/Contents/Home \
        /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
        if [ "$(jdk_version "$jdk")" -gt "$newest" ]; then
            newest=$(jdk_version "$jdk")
            export JAVA_HOME="$jdk"
        fi
    done
    [ "$newest" -ge $MIN_JAVA_VERSION ] ||
        die "Building Patchbay needs a JDK $MIN_JAVA_VERSION or later, and none was found." \
            "Install one from https://adoptium.net or as a package, such as openjdk-$MIN_JAVA_VERSION-jdk." \
            "If one is already installed, set JAVA_HOME to its directory."
}

# Reduces Maven's output to progress, errors, and what the programs that it starts print.
filter_output() {
    # On a terminal, each line replaces the progress line before it.
    erase='' progress_end='\n'
    [ ! -t 1 ] || erase='\033[K' progress_end='\r'
    while IFS= read -r line; do
        case $line in
            '[INFO] Building Patchbay'*']')
                module=${line#'[INFO] Building '}
                module=${module#'Patchbay :: '}
                printf '%b%s %s%b' "$erase" "${line##* }" "${module% [0-9]*}" "$progress_end"
                ;;
            '[INFO] Running '*IT) printf '%bRunning %s%b' "$erase" "${line##*.}" "$progress_end" ;;
            # Compiler warnings fail the static checks.
            '[WARNING] '*.java:*) printf '%b%s\n' "$erase" "$line" ;;
            '' | '[INFO]'* | '[WARNING]'* | '[ERROR] ' | '  reason: class file for '*) ;;
            # Warnings of the JVM. Maven 3.8 starts its output with an escape sequence, even in batch mode.
            'WARNING: '* | ?'[0m'*'WARNING: '*) ;;
            # Stack frames of the JDK and the test frameworks
            ?'at java.base/'* | ?'at org.junit.'* | ?'at org.apache.maven.'* | ?'at org.awaitility.'*) ;;
            # The advice that Maven appends to every failure
            '[ERROR] -> [Help'* | '[ERROR] [Help'* | '[ERROR] To see the full'* | '[ERROR] Re-run Maven'*) ;;
            '[ERROR] For more information'* | '[ERROR] After correcting'* | '[ERROR]   mvn <'* | *'See dump files'*) ;;
            *) printf '%b%s\n' "$erase" "$line" ;;
        esac
    done
    printf '%b' "$erase"
}

# Runs Maven with the remaining arguments, and writes its complete output to the file $1.
maven() {
    log=$1
    shift
    command -v mvn >/dev/null ||
        die 'Building Patchbay needs Maven 3.8 or later.' 'Install it from https://maven.apache.org or as the package maven.'
    mkdir -p target && remove_stale_output || exit
    echo "Building with JDK $(jdk_version "$JAVA_HOME"); the complete output is in $log"
    # A POSIX pipeline returns the status of its last command, so Maven's is passed through descriptor 3.
    { outcome=$({ { mvn -B "$@" 2>&1 3>&- 4>&- && echo success >&3; } | tee "$log" | filter_output >&4; } 3>&1); } 4>&1
    [ "$outcome" = success ]
}

# Prints "N passed, N failed, N skipped" for the Maven output in the file $1. Fails if a test has failed or none ran.
count_tests() {
    # Only the total of a module ends with the number of skipped tests.
    awk -F '[:,] ' '
        /^\[[A-Z]+\] Tests run: .* Skipped: [0-9]+$/ { run += $2; failed += $4 + $6; skipped += $8 }
        END {
            printf "%d passed, %d failed, %d skipped\n", run - failed - skipped, failed, skipped
            exit failed > 0 || run == 0
        }' "$1"
}

# Like maven, but ends with the names of the failed tests and the totals.
maven_test() {
    status=0
    maven "$@" --fail-at-end || status=1
    echo
    sed -n '/Tests run:/d; s/^\[ERROR\] \(.*\) -- Time elapsed: .* <<< [A-Z]*!$/FAILED: \1/p' "$1"
    [ $status = 0 ] || echo "The build has failed, so some tests may not have run. The cause is above and in $1."
    count_tests "$1" && return $status
}

# Prints the checksum, size and name of each file below the given paths, except tests, build output and the
# hidden files that tests and editors leave.
list_files() {
    find "$@" \( -name '.*' -o -name target -o -name node_modules -o -path '*/src/test' \) -prune \
        -o -type f ! -name '*.aot' ! -name '*.jsa' -exec cksum {} + 2>/dev/null | LC_ALL=C sort
}

# Lists everything from which the distribution is built.
list_sources() {
    list_files pom.xml .mvn/* bundles distribution features sdk CHANGELOG.md LICENSE SECURITY.md
}

# Maven never deletes its copy of a removed resource or library, so a build starts afresh once a source is gone or a
# POM has changed. Unlike "mvn clean", this keeps the configuration, plug-ins and data of the router.
remove_stale_output() {
    list_sources | sed '/pom\.xml$/!s/^[0-9]* [0-9]* //' | LC_ALL=C sort >target/sources.new
    if [ -f target/sources ] && [ -n "$(LC_ALL=C comm -23 target/sources target/sources.new)" ]; then
        rm -rf bundles/*/*/target/classes
        for directory in connectors docs features lib sdk system; do
            rm -rf "${DISTRIBUTION:?}/$directory"
        done
    fi
    mv target/sources.new target/sources
}

# Prints the source checksum $1 and the files of the distribution, which another Maven command may have replaced.
build_state() {
    echo "$1"
    list_files "$DISTRIBUTION/bin" "$DISTRIBUTION/connectors" "$DISTRIBUTION/features" "$DISTRIBUTION/lib" "$DISTRIBUTION/system"
}

# Records that the distribution was built from the sources with the checksum $1.
record_build() {
    build_state "$1" >target/build-state
}

# Succeeds if the distribution was built from the sources with the checksum $1.
is_built() {
    build_state "$1" | cmp -s - target/build-state
}
