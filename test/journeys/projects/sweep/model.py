"""A line that is fitted to points of y = 3x - 1."""

TRAINING = [(x / 10, 3 * x / 10 - 1) for x in range(-10, 11)]
VALIDATION = [(x / 7, 3 * x / 7 - 1) for x in range(-7, 8)]


def errors(weights, points):
    return [(x, weights[0] * x + weights[1] - y) for x, y in points]


def gradient(weights):
    found = errors(weights, TRAINING)
    return [2 * sum(error * x**power for x, error in found) / len(found) for power in (1, 0)]


def validation_loss(weights):
    return sum(error * error for _, error in errors(weights, VALIDATION)) / len(VALIDATION)
