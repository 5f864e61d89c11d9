using System.Formats.Tar;
using System.Text.Json;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Backups;

/// <summary>What the first two files of an archive say about it. Their checksums are not verified.</summary>
/// <param name="Revision">0 if the archive does not say.</param>
internal sealed record BackupHead(ClusterIdentity Cluster, long Revision)
{
    /// <summary>The head lies within so many bytes.</summary>
    public const int BytesMax = 1 << 16;

    /// <summary>Of a backup that cannot be opened.</summary>
    public static BackupHead Unknown { get; } = new(new ClusterIdentity(Id: null, Authority: null), Revision: 0);

    /// <summary>
    /// Those of any cluster. A link, or another file with such a name, is no backup that a master made.
    /// </summary>
    /// <param name="cipher">Opens the encrypted ones; null for none.</param>
    public static IEnumerable<SavedBackup> ListIn(BackupFolder folder, BackupCipher? cipher = null)
    {
        foreach (DateTimeOffset time in folder.FindTimes(""))
        {
            string path = folder.PathOf(time);
            if (new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 }
                && Find(path, cipher) is { } head)
            {
                yield return new SavedBackup(path, time, head.Cluster, head.Revision);
            }
        }
    }

    /// <summary>Null if the file is not the backup of a cluster, or this user or key cannot read it.</summary>
    public static BackupHead? Find(string file, BackupCipher? cipher = null)
    {
        try
        {
            using Stream input = BackupCipher.OpenFile(file, cipher);
            byte[] start = new byte[BytesMax];
            return Parse(start[..input.ReadAtLeast(start, BytesMax, throwOnEndOfStream: false)]);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException
            or UnauthorizedAccessException
            || (exception is IOException failure && BackupCipher.IsUndecryptable(failure)))
        {
            return null;
        }
    }

    /// <summary>Null if these are not the first bytes of a cluster's backup.</summary>
    public static BackupHead? Parse(byte[] start)
    {
        try
        {
            using var tar = new TarReader(new MemoryStream(start, writable: false));
            if (ReadNext(tar, BackupArchive.ManifestName) is not { } text
                || JsonSerializer.Deserialize(text, BackupJson.Default.BackupManifest) is not { } manifest)
            {
                return null;
            }

            var cluster = new ClusterIdentity(manifest.Cluster, ReadNext(tar, ClusterInfo.ServingCAFile));
            return new BackupHead(cluster, manifest.Revision);
        }
        catch (Exception exception) when (exception is EndOfStreamException || BackupArchive.IsDamage(exception))
        {
            return null;
        }
    }

    /// <summary>Null if the next file has another name.</summary>
    private static string? ReadNext(TarReader tar, string name)
    {
        if (tar.GetNextEntry() is not { DataStream: { } content } entry || entry.Name != name)
        {
            return null;
        }

        using var reader = new StreamReader(content, leaveOpen: true);
        return reader.ReadToEnd();
    }
}
