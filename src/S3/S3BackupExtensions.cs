using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Host.Backups;
using Keelson.Store.Host.Threads;

namespace Keelson.S3;

/// <summary>A continuous backup in S3.</summary>
public static class S3BackupExtensions
{
    /// <summary>The value for <see cref="StoreOptions.ContinuousBackup"/> that writes to this place.</summary>
    /// <exception cref="ArgumentException">The place lacks a part, or one is malformed.</exception>
    public static ContinuousBackupOptions ToBackupOptions(this S3Location place)
    {
        var target = new S3Target(Checked(place), CancellationToken.None);
        return new ContinuousBackupOptions(target.Place) { KeyFile = place.KeyFile, Target = target };
    }

    /// <summary>The moments that the backup has, going by the names of its objects.</summary>
    /// <exception cref="IOException">The service does not respond, or refuses.</exception>
    public static async ValueTask<IReadOnlyList<BackupSpan>> ListBackupSpansAsync(
        this S3Location place, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        return await LoopWorkers.RunAsync(S3Target.Locate(Checked(place), cancellationToken).ListSpans);
    }

    /// <summary>Creates a store from a moment of the backup. The directory appears only when it is complete.</summary>
    /// <param name="place">Its prefix may end with a <see cref="BackupSpan.Timeline"/>, to choose that.</param>
    /// <param name="directory">The directory of the new store. It must be empty or not exist.</param>
    /// <param name="options">The moment; by default the last.</param>
    /// <param name="cancellationToken">Cancels the restoration, which leaves nothing behind.</param>
    /// <exception cref="StoreDiskException">The disk failed.</exception>
    /// <exception cref="IOException">
    /// The service fails, the backup lacks what the moment needs, or the directory is not empty.
    /// </exception>
    public static async ValueTask<RestoreResult> RestoreAsync(
        this S3Location place,
        string directory,
        RestoreOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        BackupLocation backup = S3Target.Locate(Checked(place), cancellationToken);
        options = (options ?? new RestoreOptions()) with { KeyFile = options?.KeyFile ?? place.KeyFile };
        try
        {
            return await new MomentRestore(backup, options, cancellationToken).RunAsync(directory);
        }
        catch (DiskException cause)
        {
            throw new StoreDiskException(cause);
        }
    }

    private static S3Location Checked(S3Location place)
    {
        ArgumentNullException.ThrowIfNull(place);
        ArgumentNullException.ThrowIfNull(place.Prefix);
        ArgumentException.ThrowIfNullOrEmpty(place.Bucket);
        ArgumentException.ThrowIfNullOrEmpty(place.KeyFile);
        if (place.Bucket.Contains('/', StringComparison.Ordinal))
        {
            throw new ArgumentException($"expected only the name of a bucket, found {place.Bucket}", nameof(place));
        }

        if (place.Key.Length > 0 && place.Key.Split('/').Any(static name => name is "" or "." or ".."))
        {
            throw new ArgumentException($"expected a prefix such as shop/orders, found {place.Prefix}", nameof(place));
        }

        if (place.Endpoint is not (null or { IsAbsoluteUri: true, Scheme: "http" or "https" }))
        {
            throw new ArgumentException($"expected an http or https endpoint, found {place.Endpoint}", nameof(place));
        }

        return place;
    }
}
