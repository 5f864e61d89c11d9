using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store;
using Microsoft.Extensions.Configuration;

namespace Keelson.Extensions;

/// <summary>Settings as of the newest revision that changed one of them.</summary>
internal sealed class StoreConfigurationProvider(IKeelsonStore store, string prefix)
    : ConfigurationProvider, IDisposable
{
    private readonly Lock _reading = new();
    private readonly CancellationTokenSource _disposed = new();
    private Task? _follower;

    public override void Load()
    {
        Revision revision = Read();
        _follower ??= FollowAsync(revision);
    }

    public void Dispose() => _disposed.Cancel();

    private Revision Read()
    {
        // A program may load the settings while a change does: the later read must win.
        lock (_reading)
        {
            RangeResult found = store.Range(KeyRange.Prefix(prefix));
            // Readers keep the dictionary that they have.
            var data = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
            foreach (KeyValue setting in found.KeyValues)
            {
                data[NameOf(setting.Key)] = setting.Value.ToString();
            }

            Data = data;
            return found.Revision;
        }
    }

    /// <summary>Reads the settings again whenever one changes, until the store is closed or nobody cares.</summary>
    private async Task FollowAsync(Revision revision)
    {
        // The thread that builds the configuration may be a user interface's, and is not needed for what follows.
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            while (!_disposed.IsCancellationRequested)
            {
                revision = await WatchAsync(revision);
            }
        }
        catch (Exception exception) when (IsOver(exception))
        {
            // The settings stay as they are.
        }
    }

    /// <param name="seen">The revision that the settings show; 0 if they must be read first.</param>
    /// <returns>The same for the next watch.</returns>
    private async Task<Revision> WatchAsync(Revision seen)
    {
        try
        {
            seen = seen == default ? Reload() : seen;
            await foreach (WatchBatch batch in store.WatchAsync(
                KeyRange.Prefix(prefix), from: seen.Next(), cancellationToken: _disposed.Token))
            {
                // The first read after several changes shows them all.
                seen = batch.Revision > seen ? Reload() : seen;
            }
        }
        catch (StoreException exception) when (exception.Error == StoreError.Compacted)
        {
            return default;
        }
        catch (Exception exception) when (!IsOver(exception))
        {
            // A store that is replicated may be unable to answer for a while, and so may a disk. The first one stops
            // without a cause when it takes over the state of another member.
            await Task.Delay(RetryPauses.AfterFailure, _disposed.Token);
        }

        return seen;
    }

    private static bool IsOver(Exception exception) => exception
        is OperationCanceledException or ObjectDisposedException
        or StoreException { Error: StoreError.Stopped, InnerException: not null };

    private Revision Reload()
    {
        Revision revision = Read();
        _ = TellAsync();
        return revision;
    }

    /// <summary>
    /// Whoever hears of the change may throw, as options do that find a wrong setting, and must hear of the one that
    /// mends it. As with settings in files, the exception is that of a task which nobody awaits.
    /// </summary>
    private Task TellAsync()
    {
        try
        {
            OnReload();
            return Task.CompletedTask;
        }
        catch (Exception exception)
        {
            return Task.FromException(exception);
        }
    }

    /// <summary>A program may write the prefix without the slash at its end.</summary>
    private string NameOf(Bytes key) => key.ToString()[prefix.Length..].TrimStart('/')
        .Replace("/", ConfigurationPath.KeyDelimiter, StringComparison.Ordinal);
}
