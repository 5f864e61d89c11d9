using Keelson.Base.Codec;
using Keelson.Base.Tasks;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>Publishes the member's name, client URLs and version to the cluster when it starts.</summary>
internal sealed class MemberPublisher(
    MemberEngine member, NodeIdentity identity, StoreServerOptions options, TimeProvider time)
{
    /// <summary>The first delays add to every server's start. A member without a majority waits for long.</summary>
    private const int QuickPolls = 100;

    private static readonly TimeSpan QuickInterval = TimeSpan.FromMilliseconds(1);

    /// <inheritdoc cref="MemberReport.HasEntries"/>
    public required Func<bool> HasEntries { get; init; }

    /// <summary>What the member adds to its cluster's <see cref="Lineage"/>, so that every backup has it.</summary>
    public IReadOnlyList<LineageMark> Marks { get; init; } = [];

    /// <inheritdoc cref="MemberStart.IsForced"/>
    public bool IsForced { get; init; }

    /// <summary>
    /// Returns when the record is committed, which also proves that the log can be written. Retries while there is no
    /// quorum (etcd 3.5, server.go: publishV3).
    /// </summary>
    public async Task PublishAsync(ILogger logger, CancellationToken stopping)
    {
        var request = new ProtoBuffer();
        IEnumerable<string> urls = options.AdvertiseClientUrls.Select(url => url.ToString());
        MemberRecord.WriteClient(request, identity.Member, options.Name, urls, options.IsArbiter);
        MemberRecord.WriteVersion(request, identity.Member, EtcdVersion.Server);
        MemberRecord.WriteFlags(request, identity.Member, NodeIdentity.Of(options).Cluster);
        Lineage.Write(request, Marks);
        if (IsForced && options.ForcedRevision is null)
        {
            // Like a restore, a forced start gives up writes, so the revision jumps unless the host has chosen one.
            RevisionJump.Announce(request, JumpTime.FirstWrite);
        }

        while (!stopping.IsCancellationRequested)
        {
            StoreError error = await TryAsync(request.WrittenMemory, stopping);
            if (error == StoreError.None)
            {
                return;
            }

            if (!member.IsRepairing && !stopping.IsCancellationRequested)
            {
                logger.PublishFailed(identity.Member.ToString(), error.ToString());
            }

            // Wait, because everything is refused at once while a received snapshot is installed.
            await Task.Delay(RetryDelays.UntilReady, time, stopping).IgnoreCancellation();
        }
    }

    private async Task<StoreError> TryAsync(ReadOnlyMemory<byte> request, CancellationToken stopping)
    {
        try
        {
            // The other members conclude that a member has lost its disk if they know it as started and it is empty.
            if (!await WaitWhileAsync(() => !HasEntries(), stopping))
            {
                return StoreError.TimedOut;
            }

            var timeout = new ProposalTimeout(options.RequestTimeoutMilliseconds, stopping);
            RequestOutcome outcome = await member.Engine.ProposeAsync(
                RequestKind.Settings, request, null, ContinuesOn.OwnThread, timeout);
            if (outcome.Error == StoreError.None)
            {
                // Clients may request the member list at any time, so a new cluster's leader must have recorded it.
                await PollWhileAsync(() => !IsListed(MemberRoster.Read(member.Engine)), stopping);

                // Whoever sees an added member serve may take another one away, so it should vote by then. One that
                // does not keep up with the leader serves all the same.
                await WaitWhileAsync(() => AwaitsPromotion(MemberRoster.Read(member.Engine)), stopping);
            }

            return outcome.Error;
        }
        catch (StoreException exception)
        {
            return exception.Error;
        }
        catch (Exception exception) when (member.Engine.Damage.Report(exception) && member.IsRepairing)
        {
            return StoreError.Stopped;
        }
    }

    private async Task PollWhileAsync(Func<bool> condition, CancellationToken stopping)
    {
        for (int polls = 0; !stopping.IsCancellationRequested && condition(); polls++)
        {
            await Task.Delay(polls < QuickPolls ? QuickInterval : RetryDelays.WithinRequest, time, stopping)
                .IgnoreCancellation();
        }
    }

    /// <summary>False if the condition holds for as long as a request may take.</summary>
    private async Task<bool> WaitWhileAsync(Func<bool> condition, CancellationToken stopping)
    {
        using var patience =
            new Deadline(TimeSpan.FromMilliseconds(options.RequestTimeoutMilliseconds), time, stopping);
        await PollWhileAsync(condition, patience.Token);
        return !patience.Token.IsCancellationRequested;
    }

    private bool AwaitsPromotion(MemberRoster roster) => roster.Find(identity.Member) is { IsLearner: false }
        && roster.Configuration?.Configuration is { } applied && (applied.IsJoint || !applied.IsVoter(identity.Member));

    private bool IsListed(MemberRoster roster) => roster.Find(identity.Member) is not null && !roster.Lost.Any();
}
