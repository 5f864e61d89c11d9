using Keelson.Base.Identity;

namespace Keelson.StoreServer.Membership;

/// <summary>The file "cluster": the cluster of etcd's files, for a member that joins without them.</summary>
internal static class ClusterNote
{
    public const string FileName = "cluster";

    public static ClusterId? Read(IMemberNotes notes) =>
        notes.Read(FileName) is [var line] && ulong.TryParse(line, NumberStyles.HexNumber, null, out ulong id)
            ? new ClusterId(id)
            : null;

    public static void Write(IMemberNotes notes, ClusterId cluster) => notes.Write(FileName, [$"{cluster.Value:x}"]);
}
