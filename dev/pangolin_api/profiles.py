"""Names the versions of Pangolin that the simulator can be.

1.18, 1.19 and 1.22 follow the recordings in `tests/dev/recordings`. The others, and everything
about shared policies, which need a licence, follow Pangolin's source alone.
"""

type Version = tuple[int, int]

V1_16: Version = (1, 16)  # too old for pic: it has no openapi.json
V1_17: Version = (1, 17)  # sites and resources have pages, roles and users not yet
V1_18: Version = (1, 18)  # roles and users have pages; niceId of a new site; private hosts
V1_19: Version = (1, 19)  # policies and modes; the flags of the list are numbers
V1_22: Version = (1, 22)  # public resources, strict queries, countries; a host may exist twice
V1_24: Version = (1, 24)  # two fields for headers; the users of a resource can be read again
V1_27: Version = (1, 27)  # a host exists once again; an update keeps the rows of the resource
NEWEST = V1_27
PROFILES = (V1_18, V1_19, V1_22, V1_24, V1_27)


def label(version: Version) -> str:
    """Return a version as people write it."""
    return f"{version[0]}.{version[1]}"
