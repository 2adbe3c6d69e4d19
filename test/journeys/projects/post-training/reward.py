"""Rewards even tokens."""

from serving import serve

serve(lambda completions: [sum(token % 2 == 0 for token in tokens) for tokens in completions])
