displayName: Gate
summary: Admits one address.
type: middleware
import: pic.invalid/gate
testData: {address: 127.0.0.2}
