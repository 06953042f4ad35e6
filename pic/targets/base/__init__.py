"""Has the interface of a target, and the code that the targets and their providers share."""

NOT_CONFIGURED = "the engine has not configured the provider"
INTERRUPTED = "the run ended before this change was made. Run pic again to finish"
