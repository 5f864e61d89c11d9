"""Runs the replay tool that the first argument names, and compares owners and their conflicts without their order.

The server sorts managedFields by whole seconds, so their order in a recording is chance.
"""
import json
import sys

tool = {'__name__': 'tool'}
with open(sys.argv[1], encoding='utf-8') as source:
    exec(source.read(), tool)
in_order = tool['differences']


def differences(want, got, path, skip_text):
    if path.endswith(('.managedFields', '.causes')) and isinstance(want, list) and isinstance(got, list):
        want, got = (sorted(each, key=lambda entry: json.dumps(entry, sort_keys=True)) for each in (want, got))
    return in_order(want, got, path, skip_text)


tool['differences'] = differences
sys.exit(tool['main'](sys.argv[2:]))
