# One watcher for all namespaces. The Secret has the backend and the stack file.
mode: watch
