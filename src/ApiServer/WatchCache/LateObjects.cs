using System.Text;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// Objects whose last change has not reached the listeners, because the watch cache never waits and could not decrypt
/// it at once. They are read again until that succeeds; meanwhile listeners keep the previous state. There is at most
/// one entry for each stored object.
/// </summary>
/// <param name="storage">Fetches decryption keys when it reads.</param>
/// <param name="applyLock">The watch cache's lock, under which listeners get changes.</param>
/// <param name="apply">Gives a change to the listeners.</param>
internal sealed class LateObjects(
    ObjectStorage storage, Lock applyLock, Action<KindCache, StoreEvent> apply, TimeProvider time)
{
    private readonly Dictionary<string, (KindCache Cache, Revision Revision)> _missing = [];
    private bool _isReading;

    /// <summary>Ends when nothing is missing, or the watch cache stops.</summary>
    public Task Reading { get; private set; } = Task.CompletedTask;

    /// <summary>Gives a change to the listeners, now or later. The caller holds the lock.</summary>
    public void Take(KindCache cache, StoreEvent storeEvent, CancellationToken stop)
    {
        if (!storeEvent.IsEncrypted)
        {
            _missing.Remove(storeEvent.KeyText);
            apply(cache, storeEvent);
            return;
        }

        _missing[storeEvent.KeyText] = (cache, storeEvent.Revision);
        if (!_isReading)
        {
            Reading = ReadAllAsync(stop);
        }
    }

    /// <summary>The listeners are about to read everything themselves.</summary>
    public void Clear()
    {
        lock (applyLock)
        {
            _missing.Clear();
        }
    }

    private async Task ReadAllAsync(CancellationToken stop)
    {
        _isReading = true;
        await Task.Yield();
        try
        {
            for (TimeSpan delay = RetryDelays.Growing.First; List() is [_, ..] keys;)
            {
                foreach (string key in keys)
                {
                    await ReadAsync(key, stop);
                }

                await Task.Delay(delay, time, stop);
                delay = RetryDelays.Growing.After(delay);
            }
        }
        catch (OperationCanceledException)
        {
            // The watch cache is stopping.
        }
    }

    private string[] List()
    {
        lock (applyLock)
        {
            _isReading = _missing.Count > 0;
            return [.. _missing.Keys];
        }
    }

    private async Task ReadAsync(string key, CancellationToken stop)
    {
        if ((await storage.ReadAsync(Encoding.UTF8.GetBytes(key), stop)).Value?.Stored is not { } stored)
        {
            return;
        }

        lock (applyLock)
        {
            // If the revision differs, the watch cache is about to see that change anyway.
            if (_missing.TryGetValue(key, out var late) && late.Revision == stored.ModRevision)
            {
                _missing.Remove(key);
                apply(late.Cache, new StoreEvent(new WatchEvent(IsDelete: false, stored, Previous: null)));
            }
        }
    }
}
