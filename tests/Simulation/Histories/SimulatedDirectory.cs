using System.Text;
using Keelson.Base.Seams;
using Keelson.Simulation.OneNode;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Startup;

namespace Keelson.Simulation.Histories;

/// <summary>A volume as one process sees it. Notes are files on the simulated disk, and share its faults.</summary>
internal sealed class SimulatedDirectory(Volume volume, SimulatedProcess process, HistoryCanary canary)
    : IMemberDirectory, IMemberNotes
{
    public const string FullPath = "/var/lib/keelson";

    public string Path => FullPath;

    private IDisk Disk
    {
        get
        {
            process.RequireAlive();
            return volume.Disk;
        }
    }

    public void Use(Action<IDisk> work) => work(Disk);

    public StoreContent ReadContent() => StoreContent.Of(Disk);

    public string? FindLostHalf() => null;

    public void Vacate(string? lostWrites)
    {
        if (lostWrites is not null && EarlierWrites.MayBeOfClients(Disk))
        {
            KeepCopy(Disk, lostWrites);
        }

        DamagedFiles.SetAllAside(Disk);
    }

    /// <summary>The simulated disk has no folders, so this only tells the checks that the loss is named.</summary>
    public void KeepCopy(IDisk disk, string cause)
    {
        if (canary != HistoryCanary.KeepsNothing)
        {
            volume.Acknowledged.Clear();
        }
    }

    public string[]? Read(string name) => (canary, name) switch
    {
        (HistoryCanary.ForgetsTheVerdict, StartVerdict.FileName) => null,
        (HistoryCanary.ForgetsWhatWasCommitted, CommitNote.FileName) => null,
        (HistoryCanary.IgnoresRejoin, RejoinRequest.FileName) => null,
        (HistoryCanary.ReadmitsTheRemoved, RejoinRequest.FileName) => NoteFile.Read(Disk, StartVerdict.FileName),
        _ => NoteFile.Read(Disk, name),
    };

    public void Write(string name, params string[] lines) => NoteFile.Write(Disk, name, lines);

    public void WriteUnsynced(string name, string line)
    {
        using IDiskFile file = Disk.Open(name, Disk.List().Contains(name) ? DiskOpenMode.Existing : DiskOpenMode.New);
        file.Write(0, Encoding.UTF8.GetBytes(line + '\n'));
    }

    public void Delete(string name) => NoteFile.Delete(Disk, name);
}
