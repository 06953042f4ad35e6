"""Names the versions of Pangolin that the simulator can be.

1.18, 1.19, 1.22 and 1.29 follow the recordings in `tests/dev/recordings`. The others, and all
about shared policies, which need a licence, follow Pangolin's source alone.
"""

type Version = tuple[int, int]

V1_16: Version = (1, 16)  # too old for pic: it has no openapi.json
V1_17: Version = (1, 17)  # sites and resources have pages, roles and users not yet
V1_18: Version = (1, 18)  # roles and users have pages; niceId of a new site; private hosts
V1_19: Version = (1, 19)  # policies and modes; the flags of the list are numbers
V1_22: Version = (1, 22)  # public resources, strict queries, countries; a host may exist twice
V1_24: Version = (1, 24)  # two fields for headers; the users of a resource can be read again
V1_27: Version = (1, 27)  # a host exists once again; an update keeps its rows; redirects
V1_29: Version = (1, 29)  # the API at the dashboard's address; rules ignore case and `;`
NEWEST = V1_29
PROFILES = (V1_18, V1_19, V1_22, V1_24, V1_27, V1_29)


def label(version: Version) -> str:
    """Return a version as people write it."""
    return f"{version[0]}.{version[1]}"
