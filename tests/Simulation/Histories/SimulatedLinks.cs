using System.Net.Sockets;
using Keelson.Base.Identity;
using Keelson.Simulation.OneNode;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.Simulation.Histories;

/// <summary>What sockets are to a real process. The production <see cref="PeerHandshake"/> judges each hello.</summary>
internal sealed class SimulatedLinks(HistoryStage stage, HistoryMachine machine, SimulatedProcess process) : IPeerLinks
{
    public HistoryStage Stage => stage;

    public HistoryMachine Machine => machine;

    public SimulatedProcess Process => process;

    public IPeerListener Listen(IReadOnlyList<EndpointUrl> urls, PeerContext context, IPeerEvents events)
    {
        process.RequireAlive();
        stage.Require(machine.Listener is null, $"{machine} listens twice");
        return machine.Listener = new SimulatedListener(machine, process, context.Options, events);
    }

    public IPeerTransport Connect(PeerContext context, IPeerEvents events) =>
        new SimulatedTransport(peer => new SimulatedConnection(this, context.Options, events) { Peer = peer });

    public async Task<PeerResponse> CallAsync(
        PeerOptions from, MemberId to, EndpointUrl url, PeerRequest request, CancellationToken cancellationToken)
    {
        bool isSurvey = MemberReportCodec.IsRequest(request);
        if (isSurvey && stage.Canary == HistoryCanary.NeverAsksAgain && machine.Serving is not null)
        {
            throw new PeerUnreachableException($"{url} was not asked");
        }

        PeerHello hello = PeerHandshake.Greet(from, PeerLane.Request, to);
        SimulatedListener listener = await DialAsync(from, hello, url, cancellationToken);
        PeerResponse response = await ExchangeAsync(
            listener, () => listener.Events.RespondAsync(hello, request, CancellationToken.None), cancellationToken);
        return isSurvey && response.Status.IsOK ? Distort(response) : response;
    }

    public bool Reaches(HistoryMachine other) =>
        !process.IsKilled && (other == machine || (machine.IsOnline && other.IsOnline));

    /// <summary>Returns the listener that has welcomed the hello.</summary>
    /// <exception cref="PeerUnreachableException">There is none.</exception>
    public async Task<SimulatedListener> DialAsync(
        PeerOptions own, PeerHello hello, EndpointUrl url, CancellationToken stopping)
    {
        using var deadline = new Deadline(own.ConnectTimeout, process, stopping);
        try
        {
            SimulatedListener listener = await FindAsync(url, deadline.Token);
            hello = Distort(hello, listener.Own);
            HelloResponse response = await ExchangeAsync(
                listener,
                () => Task.FromResult(PeerHandshake.Respond(listener.Own, hello, listener.Events)),
                deadline.Token);
            PeerHandshake.RequireWelcome(hello, response);
            return listener;
        }
        catch (Exception exception) when (exception is SocketException or PeerRefusedException or EndOfStreamException
            || (exception is OperationCanceledException && !stopping.IsCancellationRequested))
        {
            throw new PeerUnreachableException($"{url}: {exception.Message}", exception);
        }
    }

    private async Task<SimulatedListener> FindAsync(EndpointUrl url, CancellationToken deadline)
    {
        await Task.Delay(TimeSpan.FromMicroseconds(1000 + (2 * stage.DrawDelay())), process, deadline);
        if (stage.Machines.Find(each => each.Url == url && each.HasName) is not { } other)
        {
            throw new SocketException((int)SocketError.HostNotFound, "no such name");
        }

        while (!Reaches(other))
        {
            // TCP repeats its first packet.
            await Task.Delay(TimeSpan.FromSeconds(1), process, deadline);
        }

        return other.Listener ?? throw new SocketException((int)SocketError.ConnectionRefused, "refused");
    }

    /// <summary>Runs a function in the listener's process, and brings its result back.</summary>
    private async Task<T> ExchangeAsync<T>(SimulatedListener listener, Func<Task<T>> respond, CancellationToken token)
    {
        var result = new TaskCompletionSource<T>();
        listener.Closing += Break;
        try
        {
            Carry(listener, listener.Process, () => stage.Watch(listener.Machine, RespondAsync()));
            if (!listener.IsOpen)
            {
                Break(null);
            }

            return await result.Task.WaitAsync(token);
        }
        finally
        {
            listener.Closing -= Break;
        }

        async Task RespondAsync()
        {
            if (listener.IsOpen && await respond() is var response && listener.IsOpen)
            {
                Carry(listener, process, () => result.TrySetResult(response));
            }
        }

        void Break(MemberId? member)
        {
            if (member is null)
            {
                Carry(listener, process, () => result.TrySetException(new EndOfStreamException("closed")));
            }
        }
    }

    /// <summary>Sends a packet over the connection with a listener, in either direction.</summary>
    public void Carry(SimulatedListener listener, SimulatedProcess receiver, Action arrive)
    {
        if (Reaches(listener.Machine))
        {
            receiver.Post(arrive, stage.DrawDelay());
        }
    }

    private PeerHello Distort(PeerHello hello, PeerOptions receiver) => stage.Canary switch
    {
        HistoryCanary.HidesTheGeneration => hello with { Generation = receiver.Generation },
        HistoryCanary.HidesCallers => hello with { Urls = "" },
        _ => hello,
    };

    private PeerResponse Distort(PeerResponse response)
    {
        if (stage.Canary == HistoryCanary.None)
        {
            return response;
        }

        MemberReport report = MemberReportCodec.Decode(response);
        return MemberReportCodec.Encode(stage.Canary switch
        {
            HistoryCanary.HidesTheBackup => report with { Generation = report.Generation with { Backup = 0 } },
            HistoryCanary.HidesTheLineage => report with { Lineage = [] },
            HistoryCanary.CopyPassesForSuccessor => report with { IsSuccessor = true },
            HistoryCanary.DismissesTheReplaced => report with { Dismissed = report.Removed },
            HistoryCanary.TrustsALoneLeader when report is { Leads: true, Members.Count: 1 }
                && machine.Serving is { } asking => report with { Members = asking.Cluster.Roster.Members },
            _ => report,
        });
    }
}
