using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>Makes changes of the members, one after the other, while this member leads.</summary>
internal sealed class MemberChanges(MemberEngine member, MemberId self, StoreServerOptions options)
{
    private bool _isChanging;

    /// <summary>See <see cref="MembershipView.ConnectedFor"/>.</summary>
    public required Func<MemberId, TimeSpan?> ConnectedFor { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>
    /// Makes a change. Returns the new members once the change is durable and applied here, or the reason for its
    /// rejection. After <see cref="EtcdErrors.NotLeader"/> nothing has happened, and the leader must be asked.
    /// </summary>
    /// <exception cref="OperationCanceledException">The change may still happen.</exception>
    public async Task<RpcResult<MemberRoster>> MakeAsync(IMemberChange change, CancellationToken cancellationToken)
    {
        // Changes seldom meet, and the wait of a semaphore would leave the simulator's scheduler.
        cancellationToken.ThrowIfCancellationRequested();
        while (Interlocked.Exchange(ref _isChanging, true))
        {
            await Task.Delay(RetryDelays.UntilThreadActs, Time, cancellationToken);
        }

        try
        {
            while (true)
            {
                if (await TryOnceAsync(change, cancellationToken) is { } result)
                {
                    return result;
                }

                await Task.Delay(RetryDelays.UntilThreadActs, Time, cancellationToken);
            }
        }
        finally
        {
            Volatile.Write(ref _isChanging, false);
        }
    }

    /// <summary>Null if the change must be validated again.</summary>
    private async Task<RpcResult<MemberRoster>?> TryOnceAsync(IMemberChange change, CancellationToken cancellationToken)
    {
        if (await member.Replica.Changes.GetLeaderViewAsync().UnlessCanceledAsync(cancellationToken) is not { } leader)
        {
            return EtcdErrors.NotLeader;
        }

        // A former leader must not reject a change because of an outdated member list, so it confirms its leadership
        // first.
        StoreError error = await member.Replica.ReadAsync().AsTask().UnlessCanceledAsync(cancellationToken);
        if (error != StoreError.None)
        {
            return ErrorStatus.Of(error);
        }

        var roster = MemberRoster.Read(member.Engine);
        RpcStatus refusal = change.Validate(new MembershipView(self, roster, leader)
        {
            IsStrict = options.StrictReconfigurationCheck,
            LearnersMax = options.LearnersMax,
            ConnectedFor = ConnectedFor,
        });
        if (!refusal.IsOK)
        {
            return refusal;
        }

        var request = new ConfigurationRequest(roster.Seen, change.Steps, Encode(change, roster));
        ConfigurationResult outcome =
            await member.Replica.Changes.ProposeAsync(request).UnlessCanceledAsync(cancellationToken);
        return outcome.Outcome switch
        {
            ConfigurationOutcome.Committed => await ReadRosterAsync(outcome.Index, cancellationToken),
            ConfigurationOutcome.NotLeader => EtcdErrors.NotLeader,
            ConfigurationOutcome.Unknown => EtcdErrors.TimedOutLeaderFailure,
            _ => null,
        };
    }

    /// <summary>Returns the members once this member has applied the index.</summary>
    public async Task<MemberRoster> ReadRosterAsync(LogIndex index, CancellationToken cancellationToken)
    {
        // Polling is simple, and this is short and rare.
        while (member.Engine.State.AppliedIndex < index)
        {
            await Task.Delay(RetryDelays.UntilThreadActs, Time, cancellationToken);
        }

        return MemberRoster.Read(member.Engine);
    }

    /// <summary>The batch that is applied together with the change.</summary>
    internal static byte[] Encode(IMemberChange change, MemberRoster roster)
    {
        var settings = new ProtoBuffer();
        change.WriteTo(settings, roster);
        var batch = new BatchWriter();
        batch.Add(RequestKind.Settings, settings.Written);
        settings.Release();
        batch.Finish(default);
        return batch.Payload.ToArray();
    }
}
