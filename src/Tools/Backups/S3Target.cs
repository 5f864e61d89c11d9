using System.Runtime.InteropServices;
using Amazon.S3;
using Keelson.Base.Codec;
using Keelson.Rpc;
using Keelson.Store.Backup;
using Keelson.Store.Host.Continuous;
using Keelson.Store.Host.Threads;

namespace Keelson.Tools.Backups;

/// <summary>A continuous backup in a bucket.</summary>
internal sealed class S3Target(S3Location place) : IBackupTarget
{
    private const int ReadBytes = 1 << 16;

    /// <summary>A piece takes this long at half a megabit per second.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(10);

    /// <summary>A client between two calls. One that has failed is dropped, so that new credentials are read.</summary>
    private S3Bucket? _idle;

    public string Place => place.UrlOf(place.Key).TrimEnd('/');

    /// <param name="named">The folder of a backup, or of one of its timelines.</param>
    public static BackupLocation Locate(S3Location named)
    {
        int slash = named.Key.LastIndexOf('/');
        return TimelineName.Parse(named.Key[(slash + 1)..]) is { } only
            ? new BackupLocation(new S3Target(named with { Key = named.Key[..Math.Max(slash, 0)] }), only)
            : new BackupLocation(new S3Target(named));
    }

    public IReadOnlyList<string> ListFolders() =>
        Call(ListTimeout, static (bucket, stop) => bucket.ListEntriesAsync("", stop))
            .Folders.ConvertAll(static folder => folder.TrimEnd('/'));

    /// <param name="folder">Empty for the objects beside the timelines.</param>
    public IReadOnlyList<(string Name, long Bytes)> List(string folder)
    {
        string start = folder.Length == 0 ? "" : $"{folder}/";
        return Call(ListTimeout, (bucket, stop) => bucket.ListEntriesAsync(start, stop))
            .Objects.ConvertAll(each => (each.Name[start.Length..], each.Bytes));
    }

    public bool TryRead(string folder, string name, PooledBuffer content) => Call(CallTimeout, async (bucket, stop) =>
    {
        try
        {
            await bucket.ReadAsync(KeyOf(folder, name), body => CopyAsync(body, content, stop), stop);
            return true;
        }
        catch (AmazonS3Exception exception) when (exception.ErrorCode == "NoSuchKey")
        {
            return false;
        }
    });

    public void Write(string folder, string name, ReadOnlyMemory<byte> content)
    {
        ArraySegment<byte> bytes = MemoryMarshal.TryGetArray(content, out var array) ? array : content.ToArray();
        Call((bucket, stop) => bucket.PutAsync(KeyOf(folder, name), bytes, stop));
    }

    public void Delete(string folder, string name) =>
        Call((bucket, stop) => bucket.DeleteAsync(KeyOf(folder, name), stop));

    private static async Task CopyAsync(Stream body, PooledBuffer content, CancellationToken stop)
    {
        while (await body.ReadAsync(content.GetMemory(ReadBytes), stop) is > 0 and var length)
        {
            content.Advance(length);
            if (content.Length > IBackupTarget.FileBytesMax)
            {
                content.Clear();
                return;
            }
        }
    }

    private string KeyOf(string folder, string name) => $"{place.Folder}{folder}/{name}";

    private void Call(Func<S3Bucket, CancellationToken, Task> work) => Call(CallTimeout, async (bucket, stop) =>
    {
        await work(bucket, stop);
        return true;
    });

    private T Call<T>(TimeSpan limit, Func<S3Bucket, CancellationToken, Task<T>> work) =>
        CallerThread.Wait(CallAsync(limit, work));

    private async ValueTask<T> CallAsync<T>(TimeSpan limit, Func<S3Bucket, CancellationToken, Task<T>> work)
    {
        using var timeout = new CancellationTokenSource(limit);
        S3Bucket? bucket = null;
        try
        {
            bucket = Interlocked.Exchange(ref _idle, null) ?? new S3Bucket(place);
            T result = await work(bucket, timeout.Token);
            bucket = Interlocked.Exchange(ref _idle, bucket);
            return result;
        }
        catch (Exception exception) when (S3Bucket.IsFailure(exception) || exception is OperationCanceledException)
        {
            string cause = timeout.IsCancellationRequested ? "no response in time" : exception.Explain();
            throw new IOException($"{Place}: {cause}", exception);
        }
        finally
        {
            bucket?.Dispose();
        }
    }
}
