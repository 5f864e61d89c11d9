using static Keelson.SignalR.BackplaneMessage;

namespace Keelson.SignalR;

/// <summary>
/// This instance's requests about connections that it does not have. All instances answer that had a key when the
/// request was written, so a connection that is nowhere is known as such without a timeout.
/// </summary>
internal sealed class OutgoingRequests(BackplaneContext context, BackplaneWriter writer)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, OpenRequest> _open = [];

    private enum Whereabouts
    {
        Found,
        Nowhere,
        Unknown,
    }

    /// <summary>Completes when the connection's instance has made the change, or when none has it.</summary>
    public async Task RegroupAsync(Regroup change, CancellationToken cancellation)
    {
        try
        {
            await AskAsync(Open(change.Id), change, cancellation);
        }
        finally
        {
            Close(change.Id);
        }
    }

    /// <exception cref="IOException">No instance has the connection, or the one that had it is gone.</exception>
    public async Task<Completed> InvokeAsync(Invoke call, CancellationToken cancellation)
    {
        OpenRequest request = Open(call.Id);
        try
        {
            if (!await AskAsync(request, call, cancellation))
            {
                throw new IOException($"expected an instance with the connection {call.Connection}, found none");
            }

            return await request.Result.Task.WaitAsync(cancellation) ?? throw new IOException(
                $"expected a result from the connection {call.Connection}, but lost touch with its instance");
        }
        catch (Exception exception) when (request.IsQueued && exception is not IOException)
        {
            _ = writer.InsistAsync(new Abandon(call.Id));
            throw;
        }
        finally
        {
            Close(call.Id);
        }
    }

    /// <summary>The watch has brought one of this instance's requests.</summary>
    /// <param name="instances">Those that have a key at that revision.</param>
    public void NoteWritten(string id, IEnumerable<string> instances) => Change(id, request =>
    {
        request.Silent = [.. instances];
        request.Dismiss(context.Instance);
    });

    public void NoteAnswer(string instance, Answer answer) => Change(answer.Id, request =>
    {
        if (answer.HasConnection)
        {
            request.Holder = instance;
            request.Search.TrySetResult(Whereabouts.Found);
        }
        else
        {
            request.Dismiss(instance);
        }
    });

    public void NoteResult(Completed result) => Change(result.Id, request =>
    {
        // An answer that had to be repeated comes after the result.
        request.Search.TrySetResult(Whereabouts.Found);
        request.Result.TrySetResult(result);
    });

    /// <summary>
    /// An instance's key is gone. If it is this one's, the others drop the calls that they made for it.
    /// </summary>
    public void NoteGone(string instance) => ChangeAll(request =>
    {
        if (request.Holder == instance || (instance == context.Instance && request.Silent is not null))
        {
            request.GiveUp();
        }

        request.Dismiss(instance);
    });

    /// <summary>Answers may have been missed.</summary>
    public void GiveUpAll() => ChangeAll(static request => request.GiveUp());

    private async Task<bool> AskAsync(OpenRequest request, BackplaneMessage message, CancellationToken cancellation)
    {
        Task written = writer.Enqueue(message);
        request.IsQueued = true;
        await written.WaitAsync(cancellation);
        Whereabouts found;
        try
        {
            found = await request.Search.Task.WaitAsync(BackplaneContext.Patience, context.Time, cancellation);
        }
        catch (TimeoutException)
        {
            found = Whereabouts.Unknown;
        }

        return found != Whereabouts.Unknown
            ? found == Whereabouts.Found
            : throw new TimeoutException(
                $"expected the other instances of {context.Hub} to answer, but one has not, or this one has lost "
                + "touch with the store. The request may still be carried out; the instances' logs say more");
    }

    private OpenRequest Open(string id)
    {
        lock (_gate)
        {
            return _open[id] = new OpenRequest();
        }
    }

    private void Close(string id)
    {
        lock (_gate)
        {
            _open.Remove(id);
        }
    }

    private void Change(string id, Action<OpenRequest> change)
    {
        lock (_gate)
        {
            if (_open.TryGetValue(id, out OpenRequest? request))
            {
                change(request);
            }
        }
    }

    private void ChangeAll(Action<OpenRequest> change)
    {
        lock (_gate)
        {
            foreach (OpenRequest request in _open.Values)
            {
                change(request);
            }
        }
    }

    private sealed class OpenRequest
    {
        public TaskCompletionSource<Whereabouts> Search { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Null if none will come.</summary>
        public TaskCompletionSource<Completed?> Result { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsQueued { get; set; }

        /// <summary>The instances that have not answered; null until the watch has brought the request.</summary>
        public HashSet<string>? Silent { get; set; }

        public string? Holder { get; set; }

        public void Dismiss(string instance)
        {
            Silent?.Remove(instance);
            if (Silent is { Count: 0 })
            {
                Search.TrySetResult(Whereabouts.Nowhere);
            }
        }

        public void GiveUp()
        {
            Search.TrySetResult(Whereabouts.Unknown);
            Result.TrySetResult(null);
        }
    }
}
