using System.Collections.Concurrent;
using Keelson.Base.Memory;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Completes requests that were applied but whose responses still need long reads. A dedicated thread reads for one
/// request at a time, so that other requests do not wait and still have a processor.
/// </summary>
/// <param name="readers">Admits readers until the store stops.</param>
/// <param name="revisionPins">Keeps old versions until they are read.</param>
/// <param name="bytesMax">The maximum size of a response.</param>
internal sealed class LateResponder(
    IEngineThreads threads, StoreReaders readers, RevisionPins revisionPins, int bytesMax)
{
    private readonly ConcurrentQueue<PendingResponse> _waiting = new();
    private ILoop? _thread;

    /// <summary>Which thread to wake when there is work.</summary>
    public void RunOn(ILoop thread) => _thread = thread;

    /// <summary>On the apply thread, before it trims.</summary>
    public void Begin(Proposal proposal, LateResponse late)
    {
        _waiting.Enqueue(new PendingResponse(proposal, late, revisionPins.Pin()));
        _thread?.Wake();
    }

    /// <summary>Completes a caller. Returns how long to sleep unless woken.</summary>
    public TimeSpan Step()
    {
        if (!_waiting.TryDequeue(out PendingResponse? response))
        {
            return Timeout.InfiniteTimeSpan;
        }

        try
        {
            Read(response);
            Complete(response.Proposal);
        }
        catch (Exception exception)
        {
            response.Proposal.Fail(exception);
        }
        finally
        {
            response.Versions.Dispose();
            response.Late.Release();
        }

        return TimeSpan.Zero;
    }

    /// <summary>Fails all waiting callers after the loop has ended.</summary>
    public void Abandon(Exception failure)
    {
        while (_waiting.TryDequeue(out PendingResponse? response))
        {
            response.Proposal.Fail(failure);
        }
    }

    /// <summary>A caller that blocks its own thread is woken directly: the thread pool may be exhausted.</summary>
    private void Complete(Proposal proposal)
    {
        if (proposal.HasThread)
        {
            proposal.Complete();
        }
        else
        {
            threads.QueueNext(proposal);
        }
    }

    private void Read(PendingResponse reply)
    {
        Proposal proposal = reply.Proposal;
        // A caller that timed out or cancelled will not read the response.
        if (!proposal.IsAbandoned && proposal.Response is { } response)
        {
            using EpochPin pin = readers.Enter();
            reply.Late.Complete(pin, proposal.Operation, response, bytesMax);
            StoreError error = response.IsOverflown ? StoreError.AnswerTooLarge : proposal.Outcome.Error;
            proposal.Outcome = proposal.Outcome with { Error = error };
        }

        reply.Versions.Renew();
    }

    private sealed record PendingResponse(Proposal Proposal, LateResponse Late, RevisionPin Versions);
}
