using System.Diagnostics.Metrics;
using Keelson.Base.Identity;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// Listens at a member's address while the process decides who it is. So it hears of a cluster that its flags do not
/// name, and a leader can check that it really has the address of the member that it wants to replace.
/// </summary>
internal sealed class UndecidedPeer(MemberFacts facts, MemberPlatform platform) : WaitingPeer, IAsyncDisposable
{
    private readonly Meter _meter = new("Keelson.UndecidedPeer");
    private IPeerListener? _listener;

    /// <summary>The ID that the process gets if it replaces a member.</summary>
    public MemberId Id { get; } = new(platform.Random.Next() | 1);

    public RecentCallers Callers { get; } = new();

    private bool HasPast => facts.Loss is not null || (facts.Origin is not null && facts.Content.HasEntries);

    /// <exception cref="IOException">The peer port is in use, and the member cannot do without it.</exception>
    public void Listen()
    {
        var own = new PeerOptions { Cluster = default, Self = Id, Random = platform.Random, Time = platform.Time };
        try
        {
            // The others keep calling the former member at this address, which is not worth a warning.
            var context = new PeerContext(own, new PeerMetrics(_meter, Id), NullLogger.Instance);
            _listener = platform.Links.Listen(facts.Options.ListenPeerUrls, context, this);
        }
        catch (IOException) when (facts.Contacts.Count == 0)
        {
            // A single member works without its peer port, and warns of that when it runs.
        }
        catch (IOException exception)
        {
            throw new IOException($"cannot listen for other members at {exception.Message}", exception);
        }
    }

    public override void Greeted(PeerHello hello, PeerRefusal refusal) => Callers.Add(hello);

    public override Task<PeerResponse> RespondAsync(
        PeerHello hello, PeerRequest request, CancellationToken cancellationToken)
    {
        if (request.Kind == PeerRequestKind.Machine)
        {
            return MachineRequests.RespondAsync(facts.Options.RespondAsMachine, request, cancellationToken);
        }

        return MemberReportCodec.IsRequest(request)
            ? Task.FromResult(MemberReportCodec.Encode(new MemberReport { Self = Id, HasPast = HasPast }))
            : base.RespondAsync(hello, request, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_listener is not null)
        {
            await _listener.DisposeAsync();
        }

        _meter.Dispose();
    }
}
