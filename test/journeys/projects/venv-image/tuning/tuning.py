"""The image has version 1.0 of this package, with another rate."""

VERSION = "2.0"
LEARNING_RATE = 0.002
