using System.Collections.Concurrent;
using Microsoft.AspNetCore.SignalR.Protocol;
using static Keelson.SignalR.BackplaneMessage;

namespace Keelson.SignalR;

/// <summary>Carries out and answers what other instances ask about connections.</summary>
internal sealed class IncomingRequests(LocalClients clients, ClientResults results, BackplaneWriter writer)
{
    /// <summary>The calls that wait for a client, each with the instance that has asked.</summary>
    private readonly ConcurrentDictionary<string, (string Instance, CancellationTokenSource Abandoned)> _calls = new();

    public void Regroup(Regroup change)
    {
        bool isHere = clients.TryRegroup(change.Connection, change.Group, change.IsMember);
        _ = writer.InsistAsync(new Answer(change.Id, isHere));
    }

    public void Invoke(string instance, Invoke call)
    {
        LocalClient? client = clients.Find(call.Connection);
        _ = writer.InsistAsync(new Answer(call.Id, client is not null));
        if (client is not null)
        {
            _ = ForwardAsync(instance, client, call);
        }
    }

    public void Abandon(string id)
    {
        if (_calls.TryGetValue(id, out (string Instance, CancellationTokenSource Abandoned) call))
        {
            call.Abandoned.Cancel();
        }
    }

    public void NoteGone(string instance)
    {
        foreach (string id in _calls.Where(call => call.Value.Instance == instance).Select(static call => call.Key))
        {
            Abandon(id);
        }
    }

    private async Task ForwardAsync(string instance, LocalClient client, Invoke call)
    {
        // It has no timer, and the watch may cancel it at any time, so it is not disposed.
        var abandoned = new CancellationTokenSource();
        _calls[call.Id] = (instance, abandoned);
        Completed result;
        try
        {
            // Only the instance that has asked knows the type, so the result goes there as the client wrote it.
            CompletionMessage? completion = await results.CallAsync(
                client, call.Id, typeof(RawResult), new ClientMessage(call.Payloads), abandoned.Token);
            result = completion is null
                ? Failure($"expected a result, but the connection {call.Connection} has ended")
                : new Completed(call.Id, HubProtocols.Write(completion, client.Connection.Protocol), Error: "");
        }
        catch (OperationCanceledException) when (abandoned.IsCancellationRequested)
        {
            return;
        }
        catch (Exception exception)
        {
            result = Failure($"the client's result cannot be passed on: {exception.Message}");
        }
        finally
        {
            _calls.TryRemove(call.Id, out _);
        }

        await writer.InsistAsync(result, instead: Failure("the store has refused the client's result: return less"));

        Completed Failure(string error) => new(call.Id, Completion: null, error);
    }
}
