using System.Net;
using System.Security.Cryptography;
using Keelson.Base;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;
using Keelson.S3;

namespace Keelson.Tools.Backups;

/// <summary>
/// Encrypted backups in a bucket. A master removes only its own copies of its own cluster, and leaves all other objects
/// alone.
/// </summary>
internal sealed class S3Backups(S3Location place, TimeProvider time) : IBackupCopies
{
    /// <summary>Each upload is a whole backup, so a failure that lasts costs at most 24 a day.</summary>
    private static readonly ExponentialBackoff UploadPauses = new(TimeSpan.FromSeconds(5), TimeSpan.FromHours(1));


    /// <summary>What was read from the copies of the last listing, by their keys.</summary>
    private Dictionary<string, BackupHead> _heads = [];

    /// <summary>The key of the last copy that was read back.</summary>
    private string? _checked;

    /// <summary>The uploads in a row that have failed, with the last one's time and error.</summary>
    private (int Count, long Timestamp, string Error) _failed;

    public async Task<SavedBackup[]> ListAsync(string master, CancellationToken stop)
    {
        CopyName[] names = [];
        await CallAsync(
            place.Key, async (bucket, cancellation) => names = await ListOwnAsync(bucket, master, cancellation), stop);
        return [.. names.Select(Describe)];
    }

    public Task CopyAsync(string file, Func<SavedBackup[], IEnumerable<SavedBackup>> chooseOld, CancellationToken stop)
    {
        BackupHead head = BackupHead.Find(file, new BackupCipher(place.KeyFile))
            ?? throw new IOException($"{file} is no longer a backup");
        CopyName name = CopyName.Parse(Path.GetFileName(file) + CopyName.Suffix)! with { Head = head };
        string key = place.Folder + name;
        return CallAsync(place.Key, StoreAsync, stop);

        async Task StoreAsync(S3Bucket bucket, CancellationToken cancellation)
        {
            CopyName[] listed = await ListOwnAsync(bucket, name.Master, cancellation);
            CopyName[] others = [.. listed.Where(each => place.Folder + each != key)];
            SavedBackup[] old = [.. chooseOld([.. others.Select(Describe)])];
            bool isThere = listed.Any(each => place.Folder + each == key);
            if (!isThere || (key != _checked && !await IsEqualAsync(bucket, file, key, cancellation)))
            {
                await UploadUnlessPausedAsync(bucket, file, key, cancellation);
            }

            (_checked, _failed) = (key, default);
            await RemoveAsync(bucket, old, cancellation);
        }
    }

    /// <summary>Decrypts the object that the location names, or else the newest backup in it.</summary>
    /// <returns>The backup's URL.</returns>
    /// <exception cref="IOException">No backup is clearly meant, or it cannot be read.</exception>
    public async Task<string> DownloadAsync(Stream plain, CancellationToken stop)
    {
        string key = place.Key;
        if (!key.EndsWith(CopyName.Suffix, StringComparison.Ordinal))
        {
            await CallAsync(key, async (bucket, cancellation) => key = await ChooseAsync(bucket, cancellation), stop);
        }

        await CallAsync(key, (bucket, cancellation) => DecryptAsync(bucket, key, plain, cancellation), stop);
        return place.UrlOf(key);
    }

    private static async Task<CopyName[]> ListAsync(S3Bucket bucket, string start, CancellationToken stop) =>
        [.. (await bucket.ListAsync(start, stop)).Select(CopyName.Parse).OfType<CopyName>()];

    /// <param name="key">The key of the object or folder that errors name.</param>
    private async Task CallAsync(string key, Func<S3Bucket, CancellationToken, Task> work, CancellationToken stop)
    {
        try
        {
            await work(new S3Bucket(place, isPatient: true), stop);
        }
        catch (IOException failure) when (failure.HResult != S3Call.Described)
        {
            throw new IOException($"{place.UrlOf(key)}: {failure.Message}", failure);
        }
    }

    /// <summary>Also reads whose copies they are, where their names do not say.</summary>
    private async Task<CopyName[]> ListOwnAsync(S3Bucket bucket, string master, CancellationToken stop)
    {
        CopyName[] names = Array.FindAll(await ListAsync(bucket, master, stop), each => each.Master == master);
        await ReadHeadsAsync(bucket, names.Where(static each => each.Head is null), stop);
        return names;
    }

    private async Task<string> ChooseAsync(S3Bucket bucket, CancellationToken stop)
    {
        CopyName[] names = await ListAsync(bucket, "", stop);
        if (names.Any(static name => name.Head is null))
        {
            // Only the CAs in the copies show whether those of an earlier version are of the same cluster.
            await ReadHeadsAsync(bucket, names, stop);
        }

        return KeyOf(BackupChoice.ToRestore(names.Select(Describe), time.GetUtcNow()));
    }

    private SavedBackup Describe(CopyName name)
    {
        string key = place.Folder + name;
        BackupHead head = _heads.GetValueOrDefault(key) ?? name.Head ?? BackupHead.Unknown;
        return new SavedBackup(place.UrlOf(key), name.Time, head.Cluster, head.Revision);
    }

    private string KeyOf(SavedBackup copy) => copy.Place[place.UrlOf("").Length..];

    private async Task ReadHeadsAsync(S3Bucket bucket, IEnumerable<CopyName> names, CancellationToken stop)
    {
        Dictionary<string, BackupHead> heads = [];
        foreach (CopyName name in names)
        {
            string key = place.Folder + name;
            BackupHead? read = _heads.GetValueOrDefault(key) ?? await FindHeadAsync(bucket, key, stop);
            heads[key] = read ?? name.Head ?? BackupHead.Unknown;
        }

        _heads = heads;
    }

    /// <summary>Null if the object is something else, has another key, or is withheld, as in an archive tier.</summary>
    private async Task<BackupHead?> FindHeadAsync(S3Bucket bucket, string key, CancellationToken stop)
    {
        var cipher = new BackupCipher(place.KeyFile);
        using var start = new MemoryStream();
        try
        {
            await using Stream encrypted = bucket.Open(key);
            await cipher.DecryptAsync(encrypted, start, BackupHead.BytesMax, stop);
            return BackupHead.Parse(start.ToArray());
        }
        catch (IOException exception) when (BackupCipher.IsUndecryptable(exception))
        {
            return null;
        }
        catch (IOException failure) when (S3Call.RefusalOf(failure)?.StatusCode is HttpStatusCode.Forbidden
            or HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>A versioned bucket keeps and bills every upload, also one that cannot be read back.</summary>
    private async Task UploadUnlessPausedAsync(S3Bucket bucket, string file, string key, CancellationToken stop)
    {
        if (_failed.Count > 0 && time.GetElapsedTime(_failed.Timestamp) < UploadPauses.AfterFailures(_failed.Count))
        {
            throw new IOException(_failed.Error);
        }

        try
        {
            await UploadAsync(bucket, file, key, stop);
        }
        catch (IOException failure)
        {
            _failed = (_failed.Count + 1, time.GetTimestamp(), failure.Message);
            throw;
        }
    }

    private async Task UploadAsync(S3Bucket bucket, string file, string key, CancellationToken stop)
    {
        var cipher = new BackupCipher(place.KeyFile);
        await using (Stream plain = BackupCipher.OpenFile(file, cipher))
        {
            await bucket.WriteAsync(key, cipher.Encrypt(plain), stop);
        }

        if (!await IsEqualAsync(bucket, file, key, stop))
        {
            // A restore would choose the bad copy. The next attempt writes it again.
            await Task.WhenAny(bucket.DeleteAsync(key, stop));
            throw new IOException($"the service returns something else than the copy of {file} that it was given");
        }
    }

    private async Task RemoveAsync(S3Bucket bucket, IEnumerable<SavedBackup> copies, CancellationToken stop)
    {
        try
        {
            foreach (SavedBackup copy in copies)
            {
                await bucket.DeleteAsync(KeyOf(copy), stop);
            }
        }
        catch (IOException refusal)
        {
            throw new IOException(
                $"the newest backup is copied, but older copies cannot be removed: {refusal.Message}", refusal);
        }
    }

    private async Task<bool> IsEqualAsync(S3Bucket bucket, string file, string key, CancellationToken stop)
    {
        using var hash = SHA256.Create();
        try
        {
            await using var hashing = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write);
            await DecryptAsync(bucket, key, hashing, stop);
        }
        catch (IOException exception) when (BackupCipher.IsUndecryptable(exception))
        {
            return false;
        }

        await using Stream original = BackupCipher.OpenFile(file, new BackupCipher(place.KeyFile));
        return (await SHA256.HashDataAsync(original, stop)).SequenceEqual(hash.Hash!);
    }

    private async Task DecryptAsync(S3Bucket bucket, string key, Stream plain, CancellationToken stop)
    {
        var cipher = new BackupCipher(place.KeyFile);
        await using Stream encrypted = bucket.Open(key);
        await cipher.DecryptAsync(encrypted, plain, stop);
    }
}
