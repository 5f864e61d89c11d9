using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Rpc;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Startup;

/// <summary>Asks peer URLs who is there, and then the members that the responses name.</summary>
/// <param name="isSelf">Recognizes this process's own report.</param>
internal sealed class Surveyor(MemberPlatform platform, Func<MemberReport, bool> isSelf)
{
    private const int UrlsMax = 128;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly long _started = platform.Time.GetTimestamp();
    private IReadOnlyList<PeerReply> _heard = [];
    private long? _firstCluster;

    /// <param name="isEnough">
    /// Whether the responses so far decide the matter, so that silent URLs delay nothing.
    /// </param>
    /// <exception cref="OperationCanceledException">The member stops.</exception>
    public async Task<Survey> RunAsync(
        IEnumerable<EndpointUrl> named,
        IEnumerable<EndpointUrl> callers,
        Func<Survey, bool> isEnough,
        CancellationToken stopping)
    {
        var survey = new Survey
        {
            Waited = platform.Time.GetElapsedTime(_started),
            SinceFirstCluster = _firstCluster is { } first ? platform.Time.GetElapsedTime(first) : TimeSpan.Zero,
            EarlierReplies = _heard,
        };
        HashSet<EndpointUrl> asked = [];
        HashSet<EndpointUrl> known = [.. named];
        List<Task<(EndpointUrl Url, PeerResponse Response)>> pending = [];
        using var round = new Deadline(Timeout.InfiniteTimeSpan, platform.Time, stopping);
        Ask(known.Concat(callers));
        while (pending.Count > 0 && !isEnough(survey))
        {
            Task<(EndpointUrl, PeerResponse)> done = await Task.WhenAny(pending);
            pending.Remove(done);
            (EndpointUrl url, PeerResponse response) = await done;
            survey = Add(survey, url, response);
            known.UnionWith([.. survey.Replies.Where(reply => known.Contains(reply.Url)).SelectMany(ListedBy)]);
            survey = survey with
            {
                Replies = [.. survey.Replies.Select(reply => reply with { IsNamed = known.Contains(reply.Url) })],
            };
            Ask(survey.Replies.SelectMany(ListedBy));
        }

        round.Cancel();
        await Task.WhenAll(pending);
        stopping.ThrowIfCancellationRequested();
        _heard = [.. survey.Replies.Concat(survey.EarlierReplies).Take(UrlsMax)];
        return survey;

        void Ask(IEnumerable<EndpointUrl> urls) =>
            pending.AddRange(urls.Where(url => asked.Count < UrlsMax && asked.Add(url)).Select(AskAsync));

        async Task<(EndpointUrl, PeerResponse)> AskAsync(EndpointUrl url) =>
            (url, await CallAsync(new MemberReport(), default, url, MemberReportCodec.Request, round.Token));
    }

    /// <summary>Makes one request. The status Aborted means that there was no response.</summary>
    /// <param name="from">The cluster, generation and member in whose name the request is made.</param>
    public async Task<PeerResponse> CallAsync(
        MemberReport from, MemberId to, EndpointUrl url, PeerRequest request, CancellationToken stopping)
    {
        var own = new PeerOptions
        {
            Cluster = from.Cluster,
            Self = from.Self,
            Generation = from.Generation.Id,
            Random = platform.Random,
            Time = platform.Time,
        };
        using var deadline = new Deadline(RequestTimeout, platform.Time, stopping);
        try
        {
            return await platform.Links.CallAsync(own, to, url, request, deadline.Token);
        }
        catch (PeerUnreachableException unreachable)
            when (unreachable.InnerException is PeerRefusedException { Response.Refusal: PeerRefusal.Version })
        {
            return PeerResponse.Of(new RpcStatus(StatusCode.FailedPrecondition, unreachable.Message));
        }
        catch (Exception exception)
            when (exception is PeerUnreachableException or IOException or OperationCanceledException)
        {
            return PeerResponse.Of(new RpcStatus(StatusCode.Aborted, exception.Message));
        }
    }

    private static IEnumerable<EndpointUrl> ListedBy(PeerReply reply) =>
        reply.Report.Members.SelectMany(static member => PeerUrls.Read(member.PeerURLs));

    private Survey Add(Survey survey, EndpointUrl url, PeerResponse response)
    {
        if (response.Status.Code == StatusCode.FailedPrecondition)
        {
            return survey with { OtherVersion = response.Status.Message };
        }

        if (!response.Status.IsOK)
        {
            return survey with { Failures = [.. survey.Failures, $"{response.Status.Message}"] };
        }

        try
        {
            MemberReport report = MemberReportCodec.Decode(response);
            if (isSelf(report))
            {
                return survey with { Echoes = [.. survey.Echoes, url] };
            }

            if (!report.IsUndecided)
            {
                _firstCluster ??= platform.Time.GetTimestamp();
            }

            return survey with
            {
                Replies = [.. survey.Replies, new PeerReply(url, report)],
                EarlierReplies = [.. survey.EarlierReplies.Where(earlier => earlier.Url != url)],
            };
        }
        catch (InvalidProtocolBufferException exception)
        {
            return survey with { Failures = [.. survey.Failures, $"{url}: {exception.Message}"] };
        }
    }
}
