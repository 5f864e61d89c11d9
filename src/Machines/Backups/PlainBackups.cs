using System.Security.Cryptography;
using Keelson.Base;
using Keelson.Hosting;
using Keelson.Hosting.Local;
using Keelson.Store.Host.Backups;

namespace Keelson.Machines.Backups;

/// <summary>
/// Deals with what can be read without the key in a master's folder of backups, as it was written before there was one.
/// The master's own archives are encrypted where they lie. Whatever may belong to somebody else is only reported.
/// </summary>
internal sealed class PlainBackups(KeyedFolder keyed, string directory, string master, HostContext context)
{
    private const string Key = "plain-backups";

    private static readonly TimeSpan QuietPeriod = TimeSpan.FromHours(1);

    private readonly Troubles _troubles = new(directory, context.Warnings.WriteLine);

    public async Task RunAsync(CancellationToken stop)
    {
        // The master's start does not wait for this.
        await Task.Yield();
        while (true)
        {
            Trouble? trouble = await CheckAsync(stop);
            _troubles.Set(Key, trouble);
            await Task.Delay(trouble is null ? QuietPeriod : RetryDelays.WithoutEvent, context.Time, stop);
        }
    }

    /// <summary>Null if the key covers everything.</summary>
    public async Task<Trouble?> CheckAsync(CancellationToken stop)
    {
        try
        {
            await EncryptOwnAsync(stop);
            return ListReadable() is not [_, ..] readable ? null : new Trouble(
                "backups",
                $"these have a cluster's keys, and can be read without the backup key: {string.Join(", ", readable)}",
                "give the master that writes them the same --backup-key-file, or move them to a private place");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            stop.ThrowIfCancellationRequested();
            return new Trouble(
                "backups",
                $"earlier backups in {keyed.Folder} may be readable without the backup key: {exception.Message}",
                "correct that; the master tries again by itself");
        }
    }

    /// <summary>The plain file is replaced only by a durable one that gives the same bytes back.</summary>
    private static async Task EncryptAsync(string file, BackupCipher cipher, CancellationToken stop)
    {
        // Masters that share the folder share the backup of an upgrade, and one of them may be at it, or done.
        using BackupWork? work = BackupWork.TryBegin(file);
        if (work is null || !BackupArchive.IsArchive(file))
        {
            return;
        }

        await using FileStream plain = File.OpenRead(file);
        await BackupCipher.WriteFileAsync(work.Archive, cipher, output => plain.CopyToAsync(output, stop));
        plain.Position = 0;
        await using Stream written = BackupCipher.OpenFile(work.Archive, cipher);
        byte[] expected = await SHA256.HashDataAsync(plain, stop);
        byte[] found = await SHA256.HashDataAsync(written, stop);
        if (!expected.SequenceEqual(found))
        {
            throw new IOException($"{work.Archive} does not have the bytes that were written to it");
        }

        work.Publish();
    }

    private async Task EncryptOwnAsync(CancellationToken stop)
    {
        BackupFolder[] folders = [new(keyed.Folder, master), new(keyed.Folder, BackupFolder.BeforeUpgrade)];
        Array.ForEach(folders, BackupWork.RemoveKilled);
        SavedBackup[] plain = [.. folders.SelectMany(static folder => BackupHead.ListIn(folder))];
        if (plain.Length == 0)
        {
            return;
        }

        using BackupOrigin source = await BackupOrigin.OpenAsync(directory);
        foreach (SavedBackup backup in plain.Where(each => each.Cluster.IsSameAs(source.Cluster)))
        {
            await EncryptAsync(backup.Place, new BackupCipher(keyed.KeyFile), stop);
        }
    }

    private string[] ListReadable()
    {
        if (!Directory.Exists(keyed.Folder))
        {
            return [];
        }

        var place = BackupLocation.OfFolder(keyed.Folder);
        return
        [
            .. Directory.GetFiles(keyed.Folder).Order(StringComparer.Ordinal)
                .Where(static file => new FileInfo(file).Length > 0 && BackupHead.Find(file) is not null),
            .. from timeline in place.ReadTimelines()
               where PlainPieces.AreIn(place.Target, timeline)
               select Path.Combine(keyed.Folder, $"{timeline.Name}"),
        ];
    }
}
