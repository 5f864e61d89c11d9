using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;

namespace Keelson.EtcdServer.Takeover;

/// <summary>Records how etcd's files relate to the store in the same directory (docs/formats/identity.md).</summary>
/// <param name="Stage">One of the constants.</param>
/// <param name="Applied">The last entry that etcd's database had then.</param>
internal sealed record TakeoverMark(string Stage, long Applied)
{
    public const string FileName = "etcd-files";

    /// <summary>The store's files are not complete, and were never served.</summary>
    public const string Begun = "begun";

    /// <summary>The store has all that etcd's files have, or its member has joined a cluster without them.</summary>
    public const string TakenOver = "taken-over";

    /// <summary>The store has written etcd's files at its last stop, for a downgrade.</summary>
    public const string HandedBack = "handed-back";

    /// <summary>Null if there is none.</summary>
    public static TakeoverMark? Read(string directory) =>
        NoteFile.Read(directory, FileName) is [string stage, string number]
        && long.TryParse(number, NumberStyles.None, null, out long applied)
            ? new TakeoverMark(stage, applied)
            : null;

    public void Write(IDisk disk) =>
        NoteFile.Write(disk, FileName, Stage, Applied.ToString(CultureInfo.InvariantCulture));
}
