using System.Net;
using Keelson.Base.Codec;
using Keelson.Rpc.Certificates;

namespace Keelson.Hosting.Local;

/// <summary>A few lines in the data directory that help the next start or command, and may be missing.</summary>
internal sealed record HintFile(string Name)
{
    /// <summary>The socket of the container runtime at the last start.</summary>
    public static HintFile Runtime { get; } = new("runtime");

    /// <summary>The masters given to <c>keelson reconnect</c>, as HOST:PORT.</summary>
    public static HintFile Contacts { get; } = new("contacts");

    /// <summary>See <see cref="FollowedGeneration"/>.</summary>
    public static HintFile Generation { get; } = new("generation");

    /// <summary>The masters that a node has discovered, so that it can start when its first one is gone.</summary>
    public static HintFile Masters { get; } = new(Path.Combine("node", "masters"));

    /// <summary>Where a node's pods reach the masters, if not at the masters' own addresses.</summary>
    public static HintFile Detour { get; } = new(Path.Combine("node", "api-detour"));

    /// <summary>While a node is offline: since when.</summary>
    public static HintFile Offline { get; } = new(Path.Combine("node", "offline"));

    /// <summary>What a node has learned about its network, for a start without a master.</summary>
    public static HintFile Network { get; } = new(Path.Combine("node", "network"));

    /// <summary>The objects from which an autonomous node starts without a master, with its pods' Secrets.</summary>
    public static HintFile OfflineObjects { get; } = new(Path.Combine("node", "objects.json"));

    /// <summary>The files of the manifests folder, each with its error after a tab.</summary>
    public static HintFile Applied { get; } = new("applied");

    /// <summary>See <see cref="BackupResult"/>.</summary>
    public static HintFile Backups { get; } = new("backed-up");

    /// <summary>See <see cref="KeyedFolder"/>.</summary>
    public static HintFile BackupKey { get; } = new("backup-key-path");

    /// <summary>While the store has yet to drop earlier versions of Secrets: a revision, and the passes left.</summary>
    public static HintFile StaleSecrets { get; } = new("stale-secrets");

    /// <summary>Where this master's continuous backup goes.</summary>
    public static HintFile ContinuousBackup { get; } = new("backing-up");

    /// <summary>The cluster's ID, and the revisions of the backups from which this master's data descends.</summary>
    public static HintFile BackupLineage { get; } = new("backup-lineage");

    /// <summary>The time and revision of each backup that may have writes which the cluster has lost.</summary>
    public static HintFile LaterBackups { get; } = new("later-backups");

    /// <summary>Empty. See <see cref="CopiedNode"/>.</summary>
    public static HintFile Copy { get; } = new(Path.Combine("node", "copy"));

    /// <summary>See <see cref="RevokedMachine"/>.</summary>
    public static HintFile Revoked { get; } = new("revoked");

    /// <summary>The hashes of removed arbiters' keys, which this machine's member refuses.</summary>
    public static HintFile RevokedArbiters { get; } = new("revoked-arbiters");

    /// <summary><see cref="Revoked"/> as it was before the last restore; missing if no master could say.</summary>
    public static HintFile RevokedBeforeRestore { get; } = new("revoked-before-restore");

    /// <summary>Empty. The node has stopped because it was removed from its cluster.</summary>
    public static HintFile Left { get; } = new(Path.Combine("node", "left"));

    /// <summary>Why registry settings or image archives were not applied at the last start.</summary>
    public static HintFile ImageErrors { get; } = new("image-errors");

    /// <summary>The flags that the next <c>keelson setup</c> keeps, a word on each line.</summary>
    public static HintFile KeptFlags { get; } = new("kept-flags");

    /// <summary>The flags that the unit had when <see cref="KeptFlags"/> was written.</summary>
    public static HintFile UnitFlags { get; } = new("unit-flags");

    /// <summary>While a rotation is under way: the private key with which this master gets the new keys.</summary>
    public static HintFile RotationKey { get; } = new(Path.Combine("pki", "rotation.key"));

    /// <summary>The files that tie a machine to its present cluster, and would mislead it in another.</summary>
    public static IEnumerable<HintFile> OfMembership =>
        [Masters, Detour, Contacts, Generation, Offline, Network, OfflineObjects, Copy, Left, RevokedBeforeRestore];

    /// <summary>The names of the hint files in the data directory itself.</summary>
    public static IEnumerable<string> Names => Array.ConvertAll<HintFile, string>(
        [
            Runtime, Contacts, Applied, Backups, BackupLineage, LaterBackups, ImageErrors, KeptFlags, UnitFlags,
            ContinuousBackup, Generation, BackupKey, StaleSecrets, Revoked, RevokedBeforeRestore, RevokedArbiters,
        ],
        static file => file.Name);

    public static string TextOf(IEnumerable<string> lines) => string.Concat(lines.Select(static line => $"{line}\n"));

    public bool IsIn(string directory) => File.Exists(PathIn(directory));

    public string PathIn(string directory) => Path.Combine(directory, Name);

    public string[] Read(string directory)
    {
        try
        {
            return File.Exists(PathIn(directory)) ? File.ReadAllLines(PathIn(directory)) : [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public IEnumerable<IPEndPoint> ReadEndPoints(string directory) => Read(directory)
        .Select(static line => IPText.TryParseEndPoint(line, out IPEndPoint? server) ? server : null)
        .OfType<IPEndPoint>();

    public void Write(string directory, IEnumerable<string> lines) =>
        PrivateFiles.Write(PathIn(directory), TextOf(lines));

    /// <summary>Only warns of a failure, because a start has to go on with a full disk.</summary>
    public void TryWrite(string directory, IEnumerable<string> lines, Action<string> warn)
    {
        try
        {
            Write(directory, lines);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            warn($"{PathIn(directory)} was not updated: {exception.Message}");
        }
    }
}
