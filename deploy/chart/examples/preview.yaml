# A read-only account for pipelines.
mode: pipeline
