using System.Runtime.ExceptionServices;
using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// Finds out who a starting member is: asks its peers and does what <see cref="StartRules"/> says, until the engine may
/// open. The store's files stay as they are until a majority has given the member a new ID, however long that takes.
/// </summary>
internal sealed class MemberStartup(StoreServerOptions options, MemberPlatform platform, IMemberDirectory directory)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A person waits for a new machine. Members count as healthy after 5 s, and may need an election.
    /// </summary>
    private static readonly TimeSpan IntroductionTimeout = TimeSpan.FromSeconds(20);

    private MemberFacts _facts = new(options);
    private (StartCase Case, long Time)? _logged;
    private string? _diskFault;

    /// <summary>Counts the replacements that the disk is to blame for; null if nothing does.</summary>
    public DiskHealth? Disk { get; init; }

    /// <param name="loss">What the previous attempt to open the engine has found.</param>
    /// <exception cref="VerdictException">The member must not run.</exception>
    /// <exception cref="IOException">The peer port is in use, or the disk keeps failing.</exception>
    public async Task<MemberStart> RunAsync(LostLogException? loss, CancellationToken stopping)
    {
        _facts = DirectoryFacts.Read(options, directory, platform.Notes);
        if (loss is not null)
        {
            if (options.ForceNewCluster || _facts.Contacts.Count == 0
                || !(options.ReplacesMembers || _facts.WantsRejoin))
            {
                ExceptionDispatchInfo.Throw(loss.InnerException ?? loss);
            }

            _facts = _facts with { Loss = loss.Cause };
        }

        StartDecision decision = StartRules.Decide(_facts, Survey.None);
        if (!IsFinal(decision))
        {
            decision = await AskUntilDecidedAsync(stopping);
        }

        if (decision.Step == StartStep.Stop)
        {
            throw VerdictException.Announce(decision, platform.Logger);
        }

        MemberStart start = new IdentityChange(_facts, platform, directory).Apply(decision);
        if (_diskFault is not null && decision.Case == StartCase.Added)
        {
            Disk?.NoteReplacement(_diskFault);
            platform.Logger.ReplacedMember($"{start.Origin.Identity.Member}");
        }

        if (options.ForceNewCluster && decision.Step is (StartStep.Resume or StartStep.Repair))
        {
            platform.Logger.IgnoredForceBesideMembers();
        }

        platform.Logger.Decided($"{decision.Case}", $"{start.Origin.Generation}");
        return start;
    }

    private static bool IsFinal(StartDecision decision) =>
        decision.Step is not (StartStep.Wait or StartStep.Replace) && decision.Case != StartCase.Applicant;

    private async Task<StartDecision> AskUntilDecidedAsync(CancellationToken stopping)
    {
        await using var self = new UndecidedPeer(_facts, platform);
        self.Listen();
        var surveyor = new Surveyor(platform, report => report.Self == self.Id);
        // While a cluster of replicas shrinks, only those beyond the count may have its data.
        IReadOnlyList<EndpointUrl> surplus = options.Replicas?[0] == options.Name ? options.SurplusUrls : [];
        EndpointUrl[] unnamed = [.. surplus, .. FormerPeers.Read(platform.Notes)];
        HashSet<EndpointUrl> named = [];
        while (true)
        {
            IReadOnlyList<EndpointUrl> callers = self.Callers.Urls;
            Survey survey = await surveyor.RunAsync(
                _facts.Contacts.Union(named), [.. callers, .. unnamed], sofar => IsEnough(sofar, callers), stopping);
            StartDecision decision = StartRules.Decide(_facts, survey);
            Remember(decision);
            if (IsFinal(decision))
            {
                return decision;
            }

            string obstacle = decision.Step == StartStep.Wait ? decision.Reason : "";
            if (decision.Place is not null || decision.Case == StartCase.Applicant)
            {
                // A cluster that has only called no longer knows this member's flags once it has replaced it.
                named.Add(decision.Witness!.Url);
                obstacle = StartAdvice.Refused(_facts, await ApplyAsync(decision, surveyor, self.Id, stopping));
            }

            bool mayLackAdvice = obstacle.Length > 0 && decision.Case != StartCase.Contested;
            obstacle += mayLackAdvice ? StartAdvice.OtherCluster(_facts, survey, decision.Witness) : "";
            if (obstacle.Length > 0 && JoinRules.IsNewMachine(_facts) && survey.Waited >= IntroductionTimeout)
            {
                throw new IOException(StartAdvice.NotIntroduced(options, obstacle));
            }

            Log(decision.Case, obstacle, survey.Waited);
            bool isEarly = survey.Waited < StartRules.ListeningTime
                || decision is { Case: StartCase.Listening, Postponed: not null };
            await Task.Delay(isEarly ? RetryDelays.UntilReady : RetryDelays.UntilOthersAct, platform.Time, stopping);
        }
    }

    /// <summary>No cluster must win by responding first, whether it is in the flags or only calls.</summary>
    private bool IsEnough(Survey survey, IReadOnlyList<EndpointUrl> callers)
    {
        if (survey.Echoes.Count == 0)
        {
            return false;
        }

        StartDecision decision = StartRules.Decide(_facts, survey);
        bool replaces =
            decision.Step == StartStep.Replace || decision is { Case: StartCase.Applicant, Place: not null };
        return decision.Witness is { Report.Leads: true, IsNamed: true } && (replaces
            ? callers.All(url => survey.Replies.Any(reply => reply.Url == url))
            : decision.Step == StartStep.Join || decision.Case == StartCase.Listening);
    }

    private void Remember(StartDecision latest)
    {
        StartDecision decision = latest.Postponed ?? latest;
        if (decision.Case == StartCase.Forgetful && _diskFault is null)
        {
            _diskFault = decision.Reason;
            Disk?.RequireWorthRepair(decision.Reason);
            platform.Logger.LostLog(decision.Reason);
        }

        // A loss is found again at the next start, unless somebody has mounted the missing disk by then.
        bool isNewContest = latest.NeedsChoice && _facts.Origin is null && _facts.Verdict?.Case != latest.Case;
        if (isNewContest || (decision.IsVerdict && _facts is { Verdict: null, Loss: null }))
        {
            _facts = _facts with { Verdict = StartVerdict.Of(isNewContest ? latest : decision) };
            _facts.Verdict.Write(platform.Notes, _facts.Origin);
        }
    }

    /// <summary>Asks for a member at this address that has never run. The next survey shows the outcome.</summary>
    private async Task<RpcStatus> ApplyAsync(
        StartDecision decision, Surveyor surveyor, MemberId self, CancellationToken stopping)
    {
        MemberReport cluster = decision.Witness!.Report with { Self = self };
        if (decision.Place is not { } place)
        {
            return await AskAsync(
                PeerRequestKind.MemberAdd, new MemberAddRequest { PeerURLs = { _facts.AdvertisedUrls } });
        }

        var old = new MemberRemoveRequest { ID = place.ID };
        RpcStatus status = await AskAsync(PeerRequestKind.MemberReplace, old);
        bool isOff = status == EtcdErrors.NotCapable || status == MemberReplacement.IsOff;
        return isOff && decision.Case == StartCase.Applicant
            ? await AskAsync(PeerRequestKind.MemberRemove, old)
            : status;

        // Only the leader makes changes; the others reply that they do not lead.
        async Task<RpcStatus> AskAsync(PeerRequestKind kind, IMessage message)
        {
            var request = new PeerRequest(kind, message.ToByteArray());
            IEnumerable<Peer> members = cluster.Leads
                ? [new Peer(decision.Witness.Report.Self, [decision.Witness.Url])]
                : cluster.Members.Where(member => member != decision.Place).Select(PeerUrls.ToPeer);
            PeerResponse[] responses = await Task.WhenAll(
                members.Select(member => surveyor.CallAsync(cluster, member.Id, member.Urls[0], request, stopping)));
            return responses.Select(static response => response.Status).FirstOrDefault(
                static each => each != EtcdErrors.NotLeader && each.Code != StatusCode.Aborted, EtcdErrors.NotLeader);
        }
    }

    private void Log(StartCase found, string obstacle, TimeSpan waited)
    {
        bool isRepeated =
            _logged is var (last, time) && last == found && platform.Time.GetElapsedTime(time) < LogInterval;
        // It is normal that the replicas of a new cluster start some seconds apart.
        if (obstacle.Length == 0 || isRepeated || (found == StartCase.Listening && waited < LogInterval))
        {
            return;
        }

        _logged = (found, platform.Time.GetTimestamp());
        if (found is StartCase.Listening or StartCase.Applicant)
        {
            platform.Logger.WaitsToJoin($"{found}", obstacle);
        }
        else if (found == StartCase.Contested)
        {
            platform.Logger.WaitsForChoice($"{found}", obstacle);
        }
        else
        {
            platform.Logger.WaitsForReplacement($"{found}", _facts.Loss ?? _facts.Verdict?.Reason ?? "", obstacle);
        }
    }
}
