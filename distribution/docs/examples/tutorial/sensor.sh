#!/bin/sh
# Simulates a thermometer that publishes a reading to an MQTT broker every second.
while true; do
    for celsius in 20.5 21.5 22.5 21.5; do
        mosquitto_pub -p 11883 -q 1 -t "sensors/$1" -m "{\"celsius\": $celsius}"
        sleep 1
    done
done
