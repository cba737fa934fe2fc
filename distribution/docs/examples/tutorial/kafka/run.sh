#!/bin/sh
# Runs a main class of Kafka with a small heap and logs only errors. Usage: sh kafka/run.sh CLASS [ARGUMENT...]
exec java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=error \
    -cp "$(dirname "$0")/libs/*" "$@"
