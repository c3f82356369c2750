version: v2
lint:
  use: [STANDARD]
  except:
    # A message on this stream is a step of a conversation, not a request of one call.
    - RPC_REQUEST_STANDARD_NAME
    - RPC_RESPONSE_STANDARD_NAME
    # Packages live beside the Go code that speaks them.
    - PACKAGE_DIRECTORY_MATCH
    # The service is what the design calls it: the feed.
    - SERVICE_SUFFIX
  ignore_only:
    # The feed's service is apart from its messages, which must not need gRPC.
    PACKAGE_SAME_DIRECTORY: [protocol/feed]
    PACKAGE_SAME_GO_PACKAGE: [protocol/feed]
breaking:
  use: [WIRE]
