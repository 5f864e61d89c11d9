using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store;
using static Keelson.SignalR.BackplaneMessage;

namespace Keelson.SignalR;

/// <summary>
/// Watches the keys of a hub's instances, and passes their messages on in the store's order, also this instance's own.
/// It never waits for a client. If messages are gone before it has read them, it closes all connections.
/// </summary>
internal sealed class BackplaneReader(
    BackplaneContext context,
    LocalClients clients,
    IncomingRequests incoming,
    OutgoingRequests outgoing,
    ReadProgress progress)
{
    private readonly HistoryWarning _history = new(context);

    /// <summary>The instances that have a key at the revision that has been read.</summary>
    private HashSet<string> _instances = [];

    /// <summary>The next revision to read; null if the keys have to be listed.</summary>
    private Revision? _next;

    /// <summary>Why messages may have been missed since the last list.</summary>
    private Exception? _loss;

    /// <param name="announce">
    /// Called when this instance reads but has no key, as at the start and after an outage.
    /// </param>
    /// <param name="deny">Called when the store's user may not read, so that sends need not wait to fail too.</param>
    public async Task RunAsync(Action announce, Action deny)
    {
        while (!context.Stopping.IsCancellationRequested)
        {
            try
            {
                _next ??= await ListAsync(announce);
                await WatchAsync(announce);
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                (_next, _loss) = (null, exception);
            }
            catch (Exception exception)
            {
                if (exception is StoreException { Error: StoreError.PermissionDenied })
                {
                    deny();
                }

                // The warning comes last, because a host may close its store just before its backplane.
                await Task.WhenAny(Task.Delay(RetryDelays.AfterFailure, context.Time, context.Stopping));
                if (!context.Stopping.IsCancellationRequested)
                {
                    context.Logger.BatchesNotRead(exception, context.Hub);
                }
            }
        }

        outgoing.GiveUpAll();
    }

    private async Task<Revision> ListAsync(Action announce)
    {
        RangeResult listed = await context.Store.RangeAsync(context.InstanceKeys, context.Stopping);
        _instances = [.. listed.KeyValues.Select(InstanceOf)];
        _history.Begin(listed.Revision);
        if (_loss is not null)
        {
            // This comes after the list, so that a client that reconnects at once misses nothing more.
            Lose(_loss);
            _loss = null;
        }

        progress.Advance(listed.Revision, _instances.Count);
        if (!_instances.Contains(context.Instance))
        {
            announce();
        }

        return listed.Revision.Next();
    }

    private async Task WatchAsync(Action announce)
    {
        await foreach (WatchBatch batch in
            context.Store.WatchAsync(KeyRange.Prefix(context.KeyPrefix), _next, options: null, context.Stopping))
        {
            foreach (WatchChange change in batch.Changes)
            {
                _next = change.KeyValue.ModRevision.Next();
                string instance = InstanceOf(change.KeyValue);
                if (!change.IsDelete)
                {
                    _instances.Add(instance);
                    _history.Count(change.KeyValue);
                    Read(instance, change.KeyValue.Value);
                    continue;
                }

                _instances.Remove(instance);
                outgoing.NoteGone(instance);
                incoming.NoteGone(instance);
                if (instance == context.Instance && !context.Stopping.IsCancellationRequested)
                {
                    context.Logger.InstanceKeyLost(context.Hub);
                    announce();
                }
            }

            progress.Advance(_next!.Value - 1, _instances.Count);
        }
    }

    private void Read(string instance, Bytes batch)
    {
        try
        {
            List<BackplaneMessage> messages = BackplaneCodec.DecodeBatch(batch.Span);
            lock (clients.Turns.Gate)
            {
                foreach (BackplaneMessage message in messages)
                {
                    if (instance == context.Instance)
                    {
                        DispatchOwn(message);
                    }
                    else
                    {
                        Dispatch(instance, message);
                    }
                }
            }
        }
        catch (InvalidDataException exception)
        {
            Lose(exception);
        }
    }

    private void DispatchOwn(BackplaneMessage message)
    {
        switch (message)
        {
            case Send send:
                clients.Deliver(send);
                break;
            case Turn turn:
                clients.Turns.Take(turn);
                break;
            case Regroup change:
                outgoing.NoteWritten(change.Id, _instances);
                break;
            case Invoke call:
                outgoing.NoteWritten(call.Id, _instances);
                break;
        }
    }

    private void Dispatch(string instance, BackplaneMessage message)
    {
        switch (message)
        {
            case Send send:
                clients.Deliver(send);
                break;
            case Regroup change:
                incoming.Regroup(change);
                break;
            case Invoke call:
                incoming.Invoke(instance, call);
                break;
            case Abandon abandon:
                incoming.Abandon(abandon.Id);
                break;
            case Answer answer:
                outgoing.NoteAnswer(instance, answer);
                break;
            case Completed result:
                outgoing.NoteResult(result);
                break;
        }
    }

    private void Lose(Exception reason)
    {
        context.Logger.MessagesMissed(reason, context.Hub, clients.CloseAll());
        outgoing.GiveUpAll();
    }

    private string InstanceOf(KeyValue found) => found.Key.ToString()[context.KeyPrefix.Length..];
}
