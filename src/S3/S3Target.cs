using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Amazon.S3;
using Keelson.Base.Codec;
using Keelson.Store.Backup;
using Keelson.Store.Host.Continuous;
using Keelson.Store.Host.Threads;

namespace Keelson.S3;

/// <summary>A continuous backup in a bucket.</summary>
/// <param name="cancellation">Ends all calls.</param>
internal sealed class S3Target(S3Location place, CancellationToken cancellation) : IBackupTarget
{
    private const int ReadBytes = 1 << 16;

    /// <summary>A piece takes this long at half a megabit per second.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Clients between two calls. One that has failed is dropped, so that new credentials are read.</summary>
    private readonly ConcurrentStack<S3Bucket> _idle = [];

    public string Place => place.UrlOf(place.Key).TrimEnd('/');

    public int ReadsAhead => 8;

    /// <param name="named">The folder of a backup, or of one of its timelines.</param>
    public static BackupLocation Locate(S3Location named, CancellationToken stop)
    {
        int slash = named.Key.LastIndexOf('/');
        return TimelineName.Parse(named.Key[(slash + 1)..]) is { } only
            ? new BackupLocation(new S3Target(named with { Prefix = named.Key[..Math.Max(slash, 0)] }, stop), only)
            : new BackupLocation(new S3Target(named, stop));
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

    private T Call<T>(TimeSpan limit, Func<S3Bucket, CancellationToken, Task<T>> work)
    {
        T result = default!;
        CallerThread.Wait(new ValueTask(S3Bucket.GuardAsync(Place, limit, UseClientAsync, cancellation)));
        return result;

        async Task UseClientAsync(CancellationToken stop)
        {
            S3Bucket bucket = _idle.TryPop(out S3Bucket? idle) ? idle : new S3Bucket(place);
            try
            {
                result = await work(bucket, stop);
                _idle.Push(bucket);
            }
            catch
            {
                bucket.Dispose();
                throw;
            }
        }
    }
}
