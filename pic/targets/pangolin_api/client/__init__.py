"""Talks to Pangolin's Integration API: publishes, protects and unpublishes hosts.

`client.connect` returns the client. The layers, from the top:

- `self_test` tries each kind of access on a resource of its own;
- `removing` deletes resources, and verifies that they are gone;
- `client` creates, updates and deletes one resource in an order that is safe at every point;
- `updating` sends the requests of one resource, and reads back what is in force;
- `lag` says, as values, how long the proxy takes to follow;
- `readback` says, as values, how that differs from what was asked for;
- `steps` decides, as values, which requests an update takes and in which order;
- `locks`, `rules` and `targets` decide that for their parts;
- `policies` reads every way into a resource, whoever has set it;
- `private` and `private_writing` read and write private resources;
- `reading` lists what the organisation has, and reads one resource with its targets and rules;
- `naming` recognises what is ours, and `parse` makes values of rows;
- `openapi` and `answers` say what this Pangolin can do, and what its answers mean;
- `connection` sends the requests.
"""
