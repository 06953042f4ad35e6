"""Plants faults in pic's conditions, and says which of them the tests miss."""
