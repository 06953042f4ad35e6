"""Talks to Pangolin's Integration API: publishes, protects and unpublishes hosts.

`client.connect` returns the client. The layers, from the top:

- `self_test` tries each kind of access on a resource of its own;
- `removing` deletes resources, and verifies that they are gone;
- `client` creates, updates and deletes one resource in an order that is safe at every point;
- `updating` sends the requests of one resource, and reads back the protection in force;
- `lag` says, as values, how long the proxy takes to follow;
- `readback` says, as values, how the protection in force differs from the wanted one;
- `validation` finds the values that Pangolin would accept, but not serve as meant;
- `steps` decides, as values, which requests an update takes and in which order;
- `credentials`, `rules` and `targets` decide that for credentials, rules and backends;
- `policies` reads every way into a resource, whoever has set it;
- `private` and `private_writing` read and write private resources;
- `reading` reads the lists of the organisation, and one resource with its backends and rules;
- `naming` recognises our resources, and `parse` makes values of rows;
- `openapi` and `responses` say what this Pangolin can do, and what its responses mean;
- `connection` sends the requests.
"""
