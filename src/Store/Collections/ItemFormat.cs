using Keelson.Store.Collections.Json;
using Keelson.Store.Collections.Versions;

namespace Keelson.Store.Collections;

/// <summary>How a collection of JSON values understands its items.</summary>
internal readonly record struct ItemFormat(KnownMembers Known, ItemVersions Versions)
{
    /// <summary>An item's JSON in the latest version; empty if there is none.</summary>
    /// <exception cref="ItemVersionException">The item is too new.</exception>
    public Bytes Open(KeyValue? item)
    {
        try
        {
            return item is null ? default : Versions.Read(item, Known.Contract);
        }
        catch (Exception exception) when (exception is not (ItemVersionException or OutOfMemoryException))
        {
            // A put is how an item that cannot be migrated is mended.
            return default;
        }
    }

    /// <summary>The stored form of JSON in the latest version.</summary>
    public Bytes Close(Bytes json) => VersionEnvelope.Close(Versions.Latest, json);
}
