using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Startup;

namespace Keelson.Machines.Status;

/// <summary>Reads what a machine's directory says about its store member, which need not run.</summary>
internal static class StoreNotes
{
    /// <inheritdoc cref="MachineFacts.Verdict"/>
    public static (string Reason, bool StaysOut)? FindVerdict(string directory)
    {
        string store = Path.Combine(directory, "store");
        if (StartVerdict.Find(store) is { } verdict)
        {
            return (verdict.Reason, new StartDecision(verdict.Case).Step != StartStep.Replace);
        }

        bool isMissing = !File.Exists(Path.Combine(store, IdentityFile.FileName))
            && PeersFile.ReadFile(Path.Combine(directory, OwnFiles.StorePeers)).Count > 0;
        return isMissing ? ($"expected a member in {store}, found none: is its volume mounted?", false) : null;
    }

    /// <summary>A restore or a rejoin moves the store aside, which acknowledges none of its losses.</summary>
    public static DiskNotes ReadDisk(string directory, DateTimeOffset now)
    {
        var notes = DiskNotes.Read(Path.Combine(directory, "store"), now);
        IEnumerable<WriteLoss> earlier =
            from folder in Directory.Exists(directory)
                ? Directory.GetDirectories(directory, "*", new EnumerationOptions { IgnoreInaccessible = true })
                : []
            where StateExchange.IsFolder(folder)
            from loss in DiskNotes.Read(Path.Combine(folder, "store"), now).Losses
            select loss;
        return notes with { Losses = [.. earlier, .. notes.Losses] };
    }
}
