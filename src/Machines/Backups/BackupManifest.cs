using System.Text.Json.Serialization;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.StoreServer;

namespace Keelson.Machines.Backups;

/// <summary>The first file in the backup of a cluster.</summary>
internal sealed record BackupManifest
{
    public const int FirstFormat = 1;

    /// <summary>Only for an archive with the key of Secrets, without which an older program would restore it.</summary>
    public const int NewestFormat = 2;

    public required int Format { get; init; }

    /// <summary>The version of Keelson that wrote it.</summary>
    public required string Program { get; init; }

    public required DateTimeOffset Created { get; init; }

    /// <summary>See <see cref="ClusterIdentity.Id"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? Cluster { get; init; }

    /// <summary>The store's revision when the backup began; 0 in backups of earlier versions.</summary>
    public long Revision { get; init; }

    /// <summary>Otherwise the cluster listened on its own machine only.</summary>
    public required bool AcceptsMachines { get; init; }

    public required int SimulatedNodes { get; init; }

    /// <summary>See <see cref="SharedFlags"/>.</summary>
    public required IReadOnlyList<string> Flags { get; init; }

    /// <summary>The peer URLs of the masters and arbiters; null in backups of earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Peers { get; init; }

    /// <summary>Null unless the directory's master has a member that others can reach.</summary>
    public static string[]? FindPeers(string directory)
    {
        if (MachineFile.Find(directory) is not { IsMaster: true, Cluster.StoreUrls: null } machine)
        {
            return null;
        }

        return [machine.PeerUrl, .. OwnFiles.ListPeerUrls(directory)];
    }

    public static BackupManifest Of(BackupOrigin source, string directory, DateTimeOffset now) => new()
    {
        Format = FirstFormat,
        Program = ServedVersion.Program,
        Created = now,
        Cluster = source.Cluster.Id,
        Revision = source.Revision,
        AcceptsMachines = MachineDirectory.Read(directory) is not null,
        SimulatedNodes = (int)source.SimulatedNodes,
        Flags = MachineDirectory.ReadSettings(directory).Flags.ToWords(),
        Peers = FindPeers(directory),
    };
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(MasterAttachment))]
[JsonSerializable(typeof(BackupManifest))]
internal sealed partial class BackupJson : JsonSerializerContext;
