using Keelson.Base.Identity;

namespace Keelson.Store.Watch;

/// <summary>Finds the value that a key had before a change (prev_kv).</summary>
internal interface IPreviousValues
{
    /// <summary>
    /// The encoded mvccpb.KeyValue of <paramref name="key"/> just before <paramref name="change"/>; empty if the key
    /// did not exist or the version was compacted. Called inside an epoch pin; the bytes are valid as long as the pin.
    /// </summary>
    ReadOnlySpan<byte> Find(ReadOnlySpan<byte> key, ChangeRevision change);

    /// <summary>
    /// The length of what <see cref="Find"/> would return, and where the history has it. Called inside an epoch pin.
    /// </summary>
    int Locate(ReadOnlySpan<byte> key, ChangeRevision change, out ChangeRevision previous);
}
