# The conformance scenarios for what the endpoint does not announce or use. All others must pass.
server:
  - logging-set-level
  - tools-call-with-logging
  - completion-complete
  - prompts-list
  - prompts-get-simple
  - prompts-get-with-args
  - prompts-get-embedded-resource
  - prompts-get-with-image
  # Requests from the server to the client
  - tools-call-sampling
  - tools-call-elicitation
  - elicitation-sep1034-defaults
  - elicitation-sep1330-enums
