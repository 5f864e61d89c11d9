using Keelson.Store;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using static Keelson.SignalR.BackplaneMessage;

namespace Keelson.SignalR;

/// <summary>
/// One hub in this instance. All clients get the messages in the store's order, also those of the sender
/// (docs/decisions/0044-order-caches-and-messages-by-revisions.md).
/// </summary>
internal sealed class HubBackplane
{
    private readonly BackplaneContext _context;
    private readonly HubProtocols _protocols;
    private readonly LocalClients _clients = new();
    private readonly InstanceKey _key;
    private readonly BackplaneWriter _writer;
    private readonly OutgoingRequests _outgoing;
    private readonly BackplaneReader _reader;
    private readonly TaskCompletionSource _reading = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _joined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isStarted;
    private long _requests;

    public HubBackplane(BackplaneContext context, HubProtocols protocols)
    {
        _context = context;
        _protocols = protocols;
        _key = new InstanceKey(context);
        var progress = new ReadProgress(context);
        _writer = new BackplaneWriter(context, _key, _clients.Turns, progress, _reading.Task);
        _outgoing = new OutgoingRequests(context, _writer);
        var incoming = new IncomingRequests(_clients, Results, _writer);
        _reader = new BackplaneReader(context, _clients, incoming, _outgoing, progress);
    }

    public ClientResults Results { get; } = new();

    /// <summary>Takes a connection once this instance reads all messages, and the others know of it.</summary>
    public async Task ConnectAsync(HubConnectionContext connection)
    {
        Start();
        try
        {
            await _joined.Task.WaitAsync(BackplaneContext.Patience, _context.Time, connection.ConnectionAborted);
        }
        catch (TimeoutException exception)
        {
            throw new TimeoutException(
                $"expected {_context.Hub} to join its backplane, but the store has not let it: see the log", exception);
        }

        _clients.Add(new LocalClient(connection, _context));
    }

    public void Disconnect(HubConnectionContext connection) => _clients.Remove(connection.ConnectionId);

    public async Task SendAsync(
        Audience audience,
        IReadOnlyList<string> names,
        IReadOnlyList<string> excluded,
        InvocationMessage call,
        CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (audience == Audience.Connections && names is [var only] && _clients.Find(only) is { } client)
        {
            await SendToOwnAsync(client, ForOne(client, call)).WaitAsync(cancellation);
            return;
        }

        if (audience != Audience.All && names.Count == 0)
        {
            return;
        }

        Start();
        await _writer.Enqueue(new Send(audience, names, excluded, _protocols.Write(call))).WaitAsync(cancellation);
    }

    public async Task RegroupAsync(string connection, string group, bool isMember, CancellationToken cancellation)
    {
        if (_clients.Find(connection) is not null)
        {
            // As without a backplane, this is not cancelled: a hub may pass the token of a connection that has ended.
            await InTurnAsync(() => _clients.TryRegroup(connection, group, isMember));
            return;
        }

        cancellation.ThrowIfCancellationRequested();
        Start();
        await _outgoing.RegroupAsync(new Regroup(NextId(), connection, group, isMember), cancellation);
    }

    /// <summary>
    /// The exceptions have the types that ScaleoutHubLifetimeManagerTests.cs of ASP.NET Core expects.
    /// </summary>
    public async Task<T> InvokeAsync<T>(
        string connection, string method, object?[] args, CancellationToken cancellation)
    {
        CompletionMessage completion;
        try
        {
            cancellation.ThrowIfCancellationRequested();
            var call = new InvocationMessage(NextId(), method, args);
            completion = await CallAsync(connection, call, typeof(T), cancellation);
        }
        catch (OperationCanceledException exception) when (cancellation.IsCancellationRequested)
        {
            throw new HubException($"the call of {method} was canceled before the client returned a result", exception);
        }

        return completion.HasResult
            ? (T)completion.Result!
            : throw new HubException(completion.Error ?? $"expected a result of {method}, found none");
    }

    public Task FlushAsync() => _writer.Flushed;

    public Task LeaveAsync() => _key.LeaveAsync();

    private static ClientMessage ForOne(LocalClient client, InvocationMessage call) =>
        new([HubProtocols.Write(call, client.Connection.Protocol)]);

    /// <summary>With one receiver the sender goes at its pace, as without a backplane.</summary>
    private async Task SendToOwnAsync(LocalClient client, ClientMessage message)
    {
        if (!client.TryAdmit(message))
        {
            return;
        }

        try
        {
            await await InTurnAsync(() => client.EnqueueAdmitted(message));
        }
        catch (StoreException)
        {
            client.Withdraw(message);
            throw;
        }
    }

    /// <summary>Takes a step after this instance's earlier calls, and after all sends that have completed.</summary>
    /// <exception cref="StoreException">TooManyRequests: the queue is full.</exception>
    private Task<T> InTurnAsync<T>(Func<T> step)
    {
        var taken = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Turn turn = _clients.Turns.Add(() => taken.SetResult(step()));
        try
        {
            _ = _writer.Enqueue(turn);
        }
        catch (StoreException)
        {
            _clients.Turns.Forget(turn);
            throw;
        }

        return taken.Task;
    }

    private async Task<CompletionMessage> CallAsync(
        string connection, InvocationMessage call, Type type, CancellationToken cancellation)
    {
        if (_clients.Find(connection) is { } client)
        {
            ClientMessage message = ForOne(client, call);
            return await InTurnAsync(() => Results.CallAsync(client, call.InvocationId!, type, message, cancellation))
                    .Unwrap().WaitAsync(cancellation)
                ?? throw new IOException($"expected a result, but the connection {connection} has ended");
        }

        Start();
        var request = new Invoke(call.InvocationId!, connection, _protocols.Write(call));
        Completed result = await _outgoing.InvokeAsync(request, cancellation);
        return _protocols.ReadCompletion(result.Completion ?? throw new HubException(result.Error), type);
    }

    /// <summary>
    /// It differs from those of other instances, and from the numbers that clients give their streams.
    /// </summary>
    private string NextId() => $"{_context.Instance}-{Interlocked.Increment(ref _requests)}";

    /// <summary>
    /// A replicated store is not open yet when its host creates the services, so the first use starts.
    /// </summary>
    private void Start()
    {
        if (Interlocked.Exchange(ref _isStarted, 1) == 0)
        {
            BackplaneContext.Start(() => _reader.RunAsync(() => _ = AnnounceAsync(), () => _reading.TrySetResult()));
        }
    }

    private async Task AnnounceAsync()
    {
        _reading.TrySetResult();
        await _writer.InsistAsync(message: null);
        _joined.TrySetResult();
    }
}
