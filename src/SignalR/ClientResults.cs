using System.Collections.Concurrent;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace Keelson.SignalR;

/// <summary>The calls for whose results this instance waits from its own clients.</summary>
internal sealed class ClientResults
{
    private readonly ConcurrentDictionary<string, AwaitedResult> _awaited = new();

    /// <summary>Queues the call before it returns.</summary>
    /// <param name="type">What the client's protocol is to read the result as.</param>
    /// <returns>Null if the connection has ended first.</returns>
    public async Task<CompletionMessage?> CallAsync(
        LocalClient client, string id, Type type, ClientMessage call, CancellationToken cancellation)
    {
        var completion =
            new TaskCompletionSource<CompletionMessage?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _awaited[id] = new AwaitedResult(client.Connection.ConnectionId, type, completion);
        try
        {
            await using CancellationTokenRegistration aborted =
                client.Connection.ConnectionAborted.Register(() => completion.TrySetResult(null));
            _ = client.Enqueue(call);
            return await completion.Task.WaitAsync(cancellation);
        }
        finally
        {
            _awaited.TryRemove(id, out _);
        }
    }

    public Type? FindType(string id) => _awaited.GetValueOrDefault(id)?.Type;

    /// <exception cref="InvalidOperationException">The call went to another connection.</exception>
    public void Complete(string connection, CompletionMessage result)
    {
        if (result.InvocationId is not { } id || !_awaited.TryGetValue(id, out AwaitedResult? awaited))
        {
            return;
        }

        if (awaited.Connection != connection)
        {
            throw new InvalidOperationException(
                $"expected the result of the call {id} from the connection that got it, found one from {connection}");
        }

        awaited.Completion.TrySetResult(result);
    }

    private sealed record AwaitedResult(
        string Connection, Type Type, TaskCompletionSource<CompletionMessage?> Completion);
}
