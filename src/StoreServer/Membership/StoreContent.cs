using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Membership;

/// <summary>How much a closed store's files hold. Read-only.</summary>
/// <param name="HasFiles">Whether there is a log or a state at all.</param>
/// <param name="HasEntries">Whether the store has been used, or is too damaged to tell.</param>
/// <param name="Backup">A hash of the state, if that was restored and never used; otherwise 0.</param>
internal readonly record struct StoreContent(bool HasFiles, bool HasEntries, ulong Backup)
{
    public static StoreContent Used => new(HasFiles: true, HasEntries: true, Backup: 0);

    public static StoreContent Of(IDisk disk)
    {
        if (disk.List().All(static name => name == IdentityFile.FileName || !DamagedFiles.HasData(name)))
        {
            return default;
        }

        try
        {
            if (!EarlierWrites.AreRuledOutIn(disk))
            {
                return Used;
            }

            return RootSlots.Read(disk) is [{ State: { AppliedIndex.Value: > 0 } state }, ..]
                ? new StoreContent(HasFiles: true, HasEntries: false, HashOf(state))
                : new StoreContent(HasFiles: true, HasEntries: false, Backup: 0);
        }
        catch (StoreDamageException)
        {
            // The engine's start reports the damage, and has it repaired.
            return Used;
        }
    }

    private static ulong HashOf(StoreState state) =>
        NodeIdentity.MemberOf([], $"{state.ChainHash} {state.Revision} {state.CompactRevision}").Value | 1;
}
