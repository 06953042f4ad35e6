"""Says how many random examples a property gets. `PIC_EXAMPLES=4 make test-python` tries more."""

import os

SCALE = int(os.environ.get("PIC_EXAMPLES", "1"))
