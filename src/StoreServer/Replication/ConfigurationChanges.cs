using System.Collections.Concurrent;
using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Pending configuration changes that this member makes as leader, and their outcomes. A change that goes through a
/// joint configuration is complete when that one is left.
/// </summary>
/// <param name="wake">Wakes the commit loop. Any thread.</param>
internal sealed class ConfigurationChanges(Action wake)
{
    private readonly ConcurrentQueue<ConfigurationRequest> _arrived = new();
    private readonly ConcurrentQueue<TaskCompletionSource<LeaderView?>> _viewRequests = new();
    private readonly List<Proposed> _proposed = [];

    /// <summary>Puts a change into the log, if this member leads. Any thread.</summary>
    public Task<ConfigurationResult> ProposeAsync(ConfigurationRequest request)
    {
        _arrived.Enqueue(request);
        wake();
        return request.Outcome;
    }

    /// <summary>The other members' replication progress; null when this member does not lead. Any thread.</summary>
    public Task<LeaderView?> GetLeaderViewAsync()
    {
        var viewRequest = new TaskCompletionSource<LeaderView?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _viewRequests.Enqueue(viewRequest);
        wake();
        return viewRequest.Task;
    }

    /// <summary>Starts the changes that were requested since the last call. Commit loop.</summary>
    public void StartPending(RaftCore core)
    {
        while (_viewRequests.TryDequeue(out TaskCompletionSource<LeaderView?>? viewRequest))
        {
            viewRequest.TrySetResult(
                core.Role == RaftRole.Leader ? new LeaderView(core.Last.Index, core.Progress) : null);
        }

        while (_arrived.TryDequeue(out ConfigurationRequest? request))
        {
            Propose(core, request);
        }
    }

    /// <summary>Called with committed entries, in log order. Commit loop.</summary>
    public void Committed(IReadOnlyList<Entry> entries)
    {
        if (_proposed.Count > 0)
        {
            foreach (Entry entry in entries)
            {
                _proposed.RemoveAll(proposed => proposed.IsDecidedBy(entry));
            }
        }
    }

    /// <summary>The loops have ended.</summary>
    public void Close()
    {
        _proposed.ForEach(static proposed => proposed.Request.Respond(ConfigurationOutcome.Unknown));
        while (_arrived.TryDequeue(out ConfigurationRequest? request))
        {
            request.Respond(ConfigurationOutcome.NotLeader);
        }

        while (_viewRequests.TryDequeue(out TaskCompletionSource<LeaderView?>? viewRequest))
        {
            viewRequest.TrySetResult(null);
        }
    }

    private void Propose(RaftCore core, ConfigurationRequest request)
    {
        if (core.ConfigurationIndex > request.Seen)
        {
            request.Respond(ConfigurationOutcome.Outdated);
            return;
        }

        ProposalResult result = core.ProposeConfiguration(core.Term, request.Changes, request.Batch, out EntryId entry);
        if (result == ProposalResult.Appended)
        {
            _proposed.Add(new Proposed(entry, request));
        }
        else
        {
            request.Respond(result switch
            {
                ProposalResult.NotLeader => ConfigurationOutcome.NotLeader,
                ProposalResult.ConfigurationInvalid => ConfigurationOutcome.Outdated,
                _ => ConfigurationOutcome.Busy,
            });
        }
    }

    /// <summary>A change that is in the log.</summary>
    private sealed record Proposed(EntryId Id, ConfigurationRequest Request)
    {
        private bool _isJoint;

        /// <summary>True when this committed entry decides the change, which is then completed.</summary>
        public bool IsDecidedBy(Entry entry)
        {
            if (entry.Index < Id.Index)
            {
                return false;
            }

            if (_isJoint)
            {
                // Only the entry that leaves a joint configuration may follow it.
                return entry.Kind == EntryKind.Configuration && Respond(ConfigurationOutcome.Committed, entry.Index);
            }

            if (entry.Index > Id.Index)
            {
                // A snapshot was installed that skipped the change's entry.
                return Respond(ConfigurationOutcome.Unknown);
            }

            if (entry.Term != Id.Term)
            {
                return Respond(ConfigurationOutcome.NotLeader);
            }

            bool valid = ConfigurationCodec.TryDecode(entry.Payload.Span, out Configuration configuration, out _);
            Invariant.Require(valid);
            _isJoint = configuration.IsJoint;
            return !_isJoint && Respond(ConfigurationOutcome.Committed, entry.Index);
        }

        private bool Respond(ConfigurationOutcome outcome, LogIndex index = default)
        {
            Request.Respond(outcome, index);
            return true;
        }
    }
}
