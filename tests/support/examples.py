"""Says how many random examples a property gets: `make test-all` asks for more than `make test`."""

import os

SCALE = int(os.environ.get("PIC_EXAMPLES", "1"))
