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
    private readonly ConfigurationValues _settings = new(prefix);

    /// <summary>The revision at which all settings were last read.</summary>
    private Revision _readAt;

    private Task? _follower;

    public override void Load()
    {
        Revision revision = Read();
        _follower ??= FollowAsync(revision);
    }

    /// <summary>The value lasts until that setting changes in the store, or all are read again.</summary>
    public override void Set(string key, string? value)
    {
        lock (_reading)
        {
            _settings.Override(key, value);
            Data = _settings.Snapshot();
        }
    }

    public void Dispose() => _disposed.Cancel();

    private Revision Read()
    {
        // The program and a change may reload the settings at the same time; the later read must win.
        lock (_reading)
        {
            RangeResult found = LatestReads.Range(store, KeyRange.Prefix(prefix));
            _settings.Replace(found.KeyValues);
            Data = _settings.Snapshot();
            return _readAt = found.Revision;
        }
    }

    /// <returns>False if the settings showed these changes already.</returns>
    private bool TryApply(WatchBatch batch)
    {
        lock (_reading)
        {
            WatchChange[] news = [.. batch.Changes.Where(change => change.KeyValue.ModRevision > _readAt)];
            Array.ForEach(news, _settings.Apply);
            Data = _settings.Snapshot();
            return news.Length > 0;
        }
    }

    /// <summary>Applies each change of a setting, until the store is closed or this provider is disposed.</summary>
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
            // The store has stopped or this provider is disposed, so the settings keep their last values.
        }
    }

    /// <param name="seen">The revision that the settings show; 0 if they must be read first.</param>
    /// <returns>The value of <paramref name="seen"/> for the next watch.</returns>
    private async Task<Revision> WatchAsync(Revision seen)
    {
        try
        {
            if (seen == default)
            {
                seen = Reload();
            }

            await foreach (WatchBatch batch in store.WatchAsync(
                KeyRange.Prefix(prefix), from: seen.Next(), cancellationToken: _disposed.Token))
            {
                seen = batch.Revision;
                if (TryApply(batch))
                {
                    _ = NotifyAsync();
                }
            }
        }
        catch (StoreException exception) when (exception.Error == StoreError.Compacted)
        {
            return default;
        }
        catch (Exception exception) when (!IsOver(exception))
        {
            // A majority, a server or a disk may be unavailable for a while.
            await Task.Delay(RetryDelays.AfterFailure, _disposed.Token);
        }

        return seen;
    }

    private static bool IsOver(Exception exception) => exception
        is OperationCanceledException or ObjectDisposedException
        or StoreException { Error: StoreError.Stopped, InnerException: not null };

    private Revision Reload()
    {
        Revision revision = Read();
        _ = NotifyAsync();
        return revision;
    }

    /// <summary>
    /// A change listener may throw, as options do for an invalid setting, and must still be notified of the change that
    /// fixes it. As with file configuration, the exception ends up in a task that nobody awaits.
    /// </summary>
    private Task NotifyAsync()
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
}
