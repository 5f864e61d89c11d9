using System.Collections.Immutable;
using Keelson.Store.Collections.Versions;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections;

/// <summary>
/// What a program knows of the <see cref="VersionRecord"/> of one prefix. It reads the record once. Each write is on
/// the condition that it is unchanged, and so notices a later one.
/// </summary>
internal sealed class StoredVersions(IKeelsonStore store, Bytes prefix)
{
    private volatile VersionRecord? _known;
    private ImmutableHashSet<Type> _written = [];

    public Bytes Key { get; } = IndexLayout.VersionsOf(prefix);

    /// <summary>Null until it has been read.</summary>
    public VersionRecord? Known => _known;

    /// <summary>
    /// Whether the server's user may not read the record. Such a user can use only the first version.
    /// </summary>
    public bool IsHidden { get; private set; }

    /// <summary>Whether the store has refused to record a version, so that reads need not try again.</summary>
    public bool IsWriteRefused { get; set; }

    public bool HasWritten(Type type) => _written.Contains(type);

    public void NoteWrite(Type type)
    {
        if (!HasWritten(type))
        {
            ImmutableInterlocked.Update(ref _written, static (types, type) => types.Add(type), type);
        }
    }

    public async ValueTask<VersionRecord> ReadAsync(StoreCaller caller)
    {
        try
        {
            return _known = VersionRecord.Read(IsHidden ? null : await LatestReads.GetAsync(store, Key, caller));
        }
        catch (StoreException denial) when (denial.Error == StoreError.PermissionDenied)
        {
            IsHidden = true;
            return _known = VersionRecord.First;
        }
    }

    /// <summary>Does nothing if the stored record has changed since it was read.</summary>
    public async ValueTask ReplaceAsync(VersionRecord changed, StoreCaller caller)
    {
        var write = new Transaction
        {
            When = [Condition.Unchanged(Key, changed.Modified)],
            Then = [Operation.Put(Key, changed.Encode())],
        };
        try
        {
            if (caller.Waits)
            {
                store.Transact(write);
            }
            else
            {
                await store.TransactAsync(write, caller.Cancellation);
            }

            IsHidden = false;
        }
        catch (StoreException denial) when (denial.Error == StoreError.PermissionDenied)
        {
            throw new StoreException(
                denial.Error,
                new IOException($"the versions of {prefix} need the prefix keelson/index/{prefix}", denial));
        }
    }
}
