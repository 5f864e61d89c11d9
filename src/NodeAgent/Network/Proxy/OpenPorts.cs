using System.Net.Sockets;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>Keeps a listener open for each key. A port that is in use is logged once, and retried.</summary>
/// <param name="open">Throws <see cref="IOException"/> or <see cref="SocketException"/> if it cannot.</param>
internal sealed class OpenPorts<TKey>(Func<TKey, Task<IAsyncDisposable>> open, ILogger logger) : IAsyncDisposable
    where TKey : notnull
{
    /// <summary>Null for a port that could not be opened.</summary>
    private readonly Dictionary<TKey, IAsyncDisposable?> _listeners = [];

    public async Task SetAsync(IReadOnlySet<TKey> wanted)
    {
        foreach (TKey key in _listeners.Keys.Where(key => !wanted.Contains(key)).ToArray())
        {
            _listeners.Remove(key, out IAsyncDisposable? listener);
            if (listener is not null)
            {
                await listener.DisposeAsync();
            }

            logger.Recovered(nameof(ServiceLogMessages.PortNotOpened), $"{key}");
        }

        foreach (TKey key in wanted.Where(key => _listeners.GetValueOrDefault(key) is null))
        {
            try
            {
                _listeners[key] = await open(key);
                logger.Recovered(nameof(ServiceLogMessages.PortNotOpened), $"{key}");
            }
            catch (Exception exception) when (exception is IOException or SocketException)
            {
                if (_listeners.TryAdd(key, null))
                {
                    logger.PortNotOpened($"{key}", exception.Message);
                }
            }
        }
    }

    public async ValueTask DisposeAsync() => await SetAsync(new HashSet<TKey>());
}
