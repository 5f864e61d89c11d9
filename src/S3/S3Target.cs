using System.Diagnostics;
using System.Runtime.InteropServices;
using Keelson.Base.Codec;
using Keelson.Store;
using Keelson.Store.Host.Backups;
using Keelson.Store.Host.Threads;

namespace Keelson.S3;

/// <summary>A continuous backup in a bucket.</summary>
/// <param name="cancellation">Ends all calls.</param>
/// <param name="isPatient">For a restore. A running backup reports a failure at once, and repeats its step.</param>
internal sealed class S3Target(S3Location place, CancellationToken cancellation, bool isPatient = false)
    : IBackupTarget
{
    private const int ReadBytes = 1 << 16;

    /// <summary>One object that stays unreadable holds uploads back no longer than this.</summary>
    private static readonly TimeSpan HoldMax = TimeSpan.FromMinutes(15);

    private readonly S3Bucket _bucket = new(place, isPatient);
    private volatile FailedRead? _unread;

    public string Place => place.UrlOf(place.Key).TrimEnd('/');

    public int ReadsAhead => 8;

    /// <param name="named">The folder of a backup, or of one of its timelines.</param>
    public static BackupLocation Locate(S3Location named, CancellationToken stop)
    {
        int slash = named.Key.LastIndexOf('/');
        var only = TimelineName.Parse(named.Key[(slash + 1)..]);
        S3Location folder = only is null ? named : named with { Prefix = named.Key[..Math.Max(slash, 0)] };
        return new BackupLocation(new S3Target(folder, stop, isPatient: true), only);
    }

    public IReadOnlyList<string> ListFolders() =>
        Wait(_bucket.ListEntriesAsync("", cancellation)).Folders.ConvertAll(static folder => folder.TrimEnd('/'));

    /// <param name="folder">Empty for the objects beside the timelines.</param>
    public IReadOnlyList<(string Name, long Bytes)> List(string folder)
    {
        string start = folder.Length == 0 ? "" : $"{folder}/";
        return Wait(_bucket.ListEntriesAsync(start, cancellation))
            .Objects.ConvertAll(each => (each.Name[start.Length..], each.Bytes));
    }

    public bool TryRead(string folder, string name, PooledBuffer content)
    {
        try
        {
            return Wait(TryReadAsync(KeyOf(folder, name), content));
        }
        catch (IOException)
        {
            _unread = new FailedRead(KeyOf(folder, name), Stopwatch.GetTimestamp());
            throw;
        }
    }

    public void Write(string folder, string name, ReadOnlyMemory<byte> content)
    {
        if (_unread is { } unread && Stopwatch.GetElapsedTime(unread.Timestamp) < HoldMax)
        {
            // An upload only counts once it is read back, and a versioned bucket bills each. So reads must work first.
            Wait(TryReadAsync(unread.Key, new PooledBuffer()));
            _unread = null;
        }

        ArraySegment<byte> bytes = MemoryMarshal.TryGetArray(content, out var array) ? array : content.ToArray();
        CallerThread.Wait(new ValueTask(_bucket.PutAsync(KeyOf(folder, name), bytes, cancellation)));
    }

    public void Delete(string folder, string name) =>
        CallerThread.Wait(new ValueTask(_bucket.DeleteAsync(KeyOf(folder, name), cancellation)));

    private static T Wait<T>(Task<T> call) => CallerThread.Wait(new ValueTask<T>(call));

    private async Task<bool> TryReadAsync(string key, PooledBuffer content)
    {
        try
        {
            await using Stream body = _bucket.Open(key);
            while (await body.ReadAsync(content.GetMemory(ReadBytes), cancellation) is > 0 and var length)
            {
                content.Advance(length);
                if (content.Length > IBackupTarget.FileBytesMax)
                {
                    content.Clear();
                    break;
                }
            }

            return true;
        }
        catch (IOException failure) when (S3Call.RefusalOf(failure) is { ErrorCode: "NoSuchKey" })
        {
            return false;
        }
    }

    private string KeyOf(string folder, string name) => $"{place.Folder}{folder}/{name}";

    private sealed record FailedRead(string Key, long Timestamp);
}
