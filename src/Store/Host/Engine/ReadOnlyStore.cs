using System.Buffers.Binary;
using Keelson.Base.Memory;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Engine;

/// <summary>Opens a stopped store without changing its directory, and knows which must be opened like that.</summary>
internal static class ReadOnlyStore
{
    /// <summary>The note in a folder in which a member keeps writes that its cluster has lost.</summary>
    public const string LossNoteName = "lost-writes";

    private const string PeersName = "peers";
    private const int FounderCountOffset = IdentityHeader.VersionOffset + sizeof(int);

    public static IOwnedDisk OpenDisk(string directory) => LogDirectory.Open(directory, OverlayDisk.Open);

    /// <summary>The engine never completes a proposal.</summary>
    public static StoreEngine Open(string directory, StoreOptions options)
    {
        options.Check();
        return StoreEngine.Open(
            options with { Tuning = options.Tuning.ForEmbedded().ForRealTime(), ScrubInterval = null },
            new EngineDependencies(OpenDisk(directory), new SystemClock(), new SystemRandom())
            {
                Threads = EngineThreads.OnDemand,
                Ordering = new ReadOnlyOrdering(),
            });
    }

    /// <summary>
    /// Whether only a cluster may decide what the log has next. Even a checkpoint would harm such a directory: it may
    /// include an entry that the others have dropped.
    /// </summary>
    public static bool IsOfCluster(string directory, StoreOptions options)
    {
        if (NoteFile.Read(directory, PeersName) is [_, ..] || File.Exists(Path.Combine(directory, LossNoteName)))
        {
            return true;
        }

        try
        {
            // The list of peers is only a hint, which may lag or be missing.
            return File.Exists(Path.Combine(directory, IdentityHeader.FileName)) && NamesOthers(directory, options);
        }
        catch (Exception exception) when (StoreDamageException.Find(exception) is not null)
        {
            // The opening that follows rebuilds the index, or reports the damage.
            return false;
        }
    }

    private static bool NamesOthers(string directory, StoreOptions options)
    {
        options.Check();
        var ordering = new ReadOnlyOrdering();
        using var parts = StoreParts.Open(OpenDisk(directory), options, new SystemRandom(), ordering);
        if (ordering.HasSeenConfiguration)
        {
            return true;
        }

        using EpochPin pin = parts.Epochs.Enter();
        if (SettingsApplier.Read(new TreeCursor(parts.Pages), parts.State.Settings, "raft/configuration"u8)
            is [var setting, ..])
        {
            return ReadOnlyOrdering.CountMembers(setting.Value.AsSpan(sizeof(long))) > 1;
        }

        // Until the first change, the founders are the members. One that has joined lists none.
        return IdentityHeader.Read(parts.Disk) is { Length: >= FounderCountOffset + sizeof(int) } identity
            && IdentityHeader.IsKnown(identity)
            && BinaryPrimitives.ReadInt32LittleEndian(identity.AsSpan(FounderCountOffset)) != 1;
    }
}
