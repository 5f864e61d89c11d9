using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Limits the number of connections over all listeners. A slot is taken before accepting, as in Go's
/// netutil.LimitListener, which etcd uses (etcd 3.5, embed/etcd.go). Further connections wait in the kernel's queue and
/// use no file descriptor.
/// </summary>
internal sealed class ConnectionGate
{
    private readonly Lock _lock = new();
    private readonly Queue<TaskCompletionSource> _waiting = new();
    private readonly ConcurrentDictionary<ConnectionContext, long> _open = new();
    private readonly IConnectionObserver? _observer;
    private readonly int _max;
    private int _free;
    private long _accepted;

    /// <param name="max">The maximum number of connections.</param>
    /// <param name="observer">Notified when a listener finds the limit reached.</param>
    public ConnectionGate(int max, IConnectionObserver? observer)
    {
        _max = max;
        _free = max;
        _observer = observer;
    }

    /// <inheritdoc cref="HttpServerOptions.MakesRoom"/>
    public bool MakesRoom { get; init; }

    /// <summary>The memory of all open connections.</summary>
    public IEnumerable<ConnectionMemory> Open =>
        _open.Select(static each => each.Key.Features.Get<IMemoryPoolFeature>()).OfType<ConnectionMemory>();

    /// <summary>Waits for a free slot.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled first.</exception>
    public async ValueTask EnterAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource slot;
        lock (_lock)
        {
            if (_free > 0)
            {
                _free--;
                return;
            }

            slot = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue(slot);
        }

        if (MakesRoom)
        {
            CloseOlderHalf();
        }
        else
        {
            _observer?.Full(_max);
        }

        await using CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
            static waiter => ((TaskCompletionSource)waiter!).TrySetCanceled(), slot);
        await slot.Task;
    }

    /// <summary>Registers a connection in the slot that was taken for it.</summary>
    public void Add(ConnectionContext connection) =>
        _open.TryAdd(connection, Interlocked.Increment(ref _accepted));

    /// <summary>Frees the slot of a closed connection.</summary>
    public void Remove(ConnectionContext connection)
    {
        if (_open.TryRemove(connection, out _))
        {
            Leave();
        }
    }

    /// <summary>Passes a slot to the listener that has waited longest, or frees it.</summary>
    public void Leave()
    {
        lock (_lock)
        {
            while (_waiting.TryDequeue(out TaskCompletionSource? slot))
            {
                if (slot.TrySetResult())
                {
                    return;
                }
            }

            _free++;
        }
    }

    private void CloseOlderHalf()
    {
        foreach (ConnectionContext connection in _open.ToArray()
            .OrderBy(static each => each.Value).Select(static each => each.Key).Take((_max + 1) / 2))
        {
            // This closes the connection at once, or after its current request.
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }
    }
}
