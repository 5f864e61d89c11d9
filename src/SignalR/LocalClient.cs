using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.SignalR;

namespace Keelson.SignalR;

/// <summary>
/// A connection to this instance, with a queue of its own, so that it holds up nobody else. It gets its messages in
/// order and without a gap, or it is closed.
/// </summary>
internal sealed class LocalClient(HubConnectionContext connection, BackplaneContext context)
{
    private readonly Lock _gate = new();
    private readonly IConnectionLifetimeNotificationFeature? _lifetime =
        connection.Features.Get<IConnectionLifetimeNotificationFeature>();

    /// <summary>The queue is a chain of writes, each of which waits for the one before.</summary>
    private Task _lastWrite = Task.CompletedTask;

    private long _waitingBytes;
    private volatile bool _isClosed;

    public HubConnectionContext Connection => connection;

    public string? User { get; } = connection.UserIdentifier;

    /// <summary>Under the lock of <see cref="LocalClients"/>.</summary>
    public HashSet<string> Groups { get; } = [];

    /// <summary>Queues a message before it returns.</summary>
    /// <returns>Completes when the connection has taken the message or is closed. It never fails.</returns>
    public Task Enqueue(ClientMessage message) => TryAdmit(message) ? EnqueueAdmitted(message) : Task.CompletedTask;

    /// <summary>Counts a message against the queue's limit, from now until it is written.</summary>
    /// <returns>False if the connection is closed, perhaps because of this message.</returns>
    public bool TryAdmit(ClientMessage message)
    {
        lock (_gate)
        {
            long waiting = Volatile.Read(ref _waitingBytes);
            if (!_isClosed && waiting > 0 && waiting + message.Bytes > context.Options.QueueBytesMax)
            {
                context.Logger.ClientTooSlow(connection.ConnectionId, context.Hub, context.Options.QueueBytesMax);
                Close();
            }

            if (_isClosed)
            {
                return false;
            }

            Interlocked.Add(ref _waitingBytes, message.Bytes);
            return true;
        }
    }

    /// <inheritdoc cref="Enqueue"/>
    public Task EnqueueAdmitted(ClientMessage message)
    {
        lock (_gate)
        {
            return _lastWrite = WriteAsync(_lastWrite, message);
        }
    }

    /// <summary>Undoes <see cref="TryAdmit"/>.</summary>
    public void Withdraw(ClientMessage message) => Interlocked.Add(ref _waitingBytes, -message.Bytes);

    /// <summary>Closes the connection, so that the client knows that it has missed messages.</summary>
    public void Close()
    {
        _isClosed = true;
        // Abort also tells the client not to reconnect (HubConnectionContext.cs), so it is only the last resort.
        if (_lifetime is null)
        {
            connection.Abort();
        }
        else
        {
            _lifetime.RequestClose();
        }
    }

    private async Task WriteAsync(Task previous, ClientMessage message)
    {
        // The messages of other senders must not wait for this one's context. The caller gets it back on return.
        SynchronizationContext.SetSynchronizationContext(null);
        await previous;
        try
        {
            if (!_isClosed)
            {
                await connection.WriteAsync(message.Serialized, CancellationToken.None);
            }
        }
        catch (Exception exception)
        {
            context.Logger.ClientNotWritten(exception, connection.ConnectionId, context.Hub);
            Close();
        }

        Interlocked.Add(ref _waitingBytes, -message.Bytes);
    }
}
