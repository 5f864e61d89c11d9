using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Keelson.Base;
using Keelson.Base.Net;
using Keelson.Network.Dns;
using Keelson.NodeAgent.Network.Dns;

namespace Keelson.NodeAgent.Checks;

/// <summary>
/// Uses the network as a pod does. It sends no pings, which firewalls treat differently from the traffic of pods.
/// </summary>
/// <param name="open">Runs its argument in the pod's network.</param>
internal sealed class PodCalls(Func<Func<Socket>, Socket> open, TimeProvider time, CancellationToken cancellation)
{
    /// <summary>Each is one byte with its number.</summary>
    private const int Datagrams = 30;

    /// <summary>A path that loses more in every try is too bad to work on.</summary>
    private const int LostDatagramsMax = 3;

    /// <summary>A Service may have one backend that has just ended, and rules follow a new address.</summary>
    private const int TriesMax = 3;

    /// <param name="expected">The address that the name has.</param>
    public async Task<CheckResult> ResolveAsync(IPAddress server, string name, IPAddress expected) => CheckResult.Of(
        CheckKinds.Dns, $"{server}", await FindErrorAsync(deadline => QueryAsync(server, name, expected, deadline)));

    /// <summary>Waits until a Service that was just created takes connections.</summary>
    public async Task<CheckResult> AwaitServiceAsync(IPEndPoint service) => CheckResult.Of(
        CheckKinds.NewService,
        "",
        await WaitAsync(async deadline => await (await ConnectAsync(service, deadline)).DisposeAsync()));

    /// <summary>Waits until the name of a Service that was just created is known.</summary>
    public async Task<CheckResult> AwaitNameAsync(IPAddress server, string name, IPAddress expected) => CheckResult.Of(
        CheckKinds.NewName, "", await WaitAsync(deadline => QueryAsync(server, name, expected, deadline)));

    public async Task<Knock> KnockAsync(IPEndPoint target)
    {
        using var timeout = new CancellationTokenSource(Knock.Patience, time);
        return await KnockAsync(target, timeout.Token);
    }

    /// <summary>
    /// Calls the Service of the API servers. It sends no secret, so only the name in the certificate is checked: that
    /// tells an API server from a pod that has taken its address.
    /// </summary>
    public async Task<CheckResult> CallApiAsync(IPEndPoint service) =>
        CheckResult.Of(CheckKinds.Service, $"{service}", await FindErrorAsync(async deadline =>
        {
            await using var tls = new SslStream(await ConnectAsync(service, deadline));
            var options = new SslClientAuthenticationOptions
            {
                TargetHost = $"{service.Address}",
                CertificateChainPolicy = new()
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    RevocationMode = X509RevocationMode.NoCheck,
                    DisableCertificateDownloads = true,
                },
                RemoteCertificateValidationCallback =
                    static (_, _, _, errors) => errors == SslPolicyErrors.RemoteCertificateChainErrors,
            };
            await tls.AuthenticateAsClientAsync(options, deadline);
        }));

    /// <summary>The request names no host, so the controller refuses it, and no application sees it.</summary>
    public async Task<CheckResult> CallIngressAsync(IPEndPoint address) =>
        CheckResult.Of(CheckKinds.Ingress, $"{address}", await FindErrorAsync(async deadline =>
        {
            await using NetworkStream stream = await ConnectAsync(address, deadline);
            await stream.WriteAsync("OPTIONS * HTTP/1.1\r\n\r\n"u8.ToArray(), deadline);
            byte[] start = new byte["HTTP/"u8.Length];
            await stream.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, deadline);
            if (!start.AsSpan().SequenceEqual("HTTP/"u8))
            {
                throw new IOException("it accepts the connection, and gives no HTTP response");
            }
        }));

    /// <summary>A connection needs only small packets, so one that then carries no data shows a wrong MTU.</summary>
    public async Task<CheckResult> ExchangeAsync(IPEndPoint echo)
    {
        bool hasConnected = false;
        string? error = await FindErrorAsync(async deadline =>
        {
            await using NetworkStream stream = await ConnectAsync(echo, deadline);
            hasConnected = true;
            byte[] bytes = new byte[Echo.StreamBytes];
            await stream.WriteAsync(bytes, deadline);
            await stream.ReadExactlyAsync(bytes, deadline);
        });
        return CheckResult.Of(hasConnected ? CheckKinds.LargePackets : CheckKinds.Connection, $"{echo}", error);
    }

    /// <summary>TCP hides lost packets behind delays, and a firewall may let only TCP pass.</summary>
    public async Task<CheckResult> SendDatagramsAsync(IPEndPoint echo)
    {
        int most = 0;
        string? error = await FindErrorAsync(async deadline =>
        {
            using Socket socket = OpenUdp(echo.Address);
            await socket.ConnectAsync(echo, deadline);
            for (byte number = 0; number < Datagrams; number++)
            {
                await socket.SendAsync(new[] { number }, deadline);
            }

            HashSet<byte> returned = [];
            for (byte[] datagram = new byte[1]; returned.Count < Datagrams - LostDatagramsMax;)
            {
                await socket.ReceiveAsync(datagram, deadline);
                returned.Add(datagram[0]);
                most = Math.Max(most, returned.Count);
            }
        });
        return error is not null && most > 0
            ? CheckResult.Of(CheckKinds.Loss, $"{echo}", $"at best {most} of {Datagrams} came back")
            : CheckResult.Of(CheckKinds.Datagrams, $"{echo}", error);
    }

    /// <summary>It passes if one place treats a pod as it treats the machine.</summary>
    /// <param name="places">Outside the cluster, each with its answer to the machine.</param>
    public async Task<CheckResult> LeaveClusterAsync(IReadOnlyList<(IPEndPoint Place, Knock Own)> places) =>
        CheckResult.Of(
            CheckKinds.Exit,
            string.Join(", ", places.Select(static each => each.Place.Address)),
            await FindErrorAsync(async deadline =>
            {
                Task<string?>[] knocks = [.. places.Select(each => CompareAsync(each.Place, each.Own, deadline))];
                await foreach (Task<string?> knock in Task.WhenEach(knocks))
                {
                    if (await knock is null)
                    {
                        return;
                    }
                }

                throw new IOException(await knocks[0]);
            }));

    private async Task<string?> CompareAsync(IPEndPoint place, Knock own, CancellationToken deadline)
    {
        Knock knock = await KnockAsync(place, deadline);
        return knock.IsAccepted || knock.Code == own.Code ? null : knock.Text;
    }

    private Task<Knock> KnockAsync(IPEndPoint target, CancellationToken deadline) =>
        Knock.AtAsync(open(() => TcpDialer.CreateSocket(target)), target, source: null, deadline);

    private async Task QueryAsync(IPAddress server, string name, IPAddress expected, CancellationToken deadline)
    {
        using Socket socket = OpenUdp(server);
        var wanted = ResourceRecord.Address(DomainName.Of(name), expected);
        var question = new UpstreamQuery(wanted.Name, wanted.Type, WantsSignatures: false, IsUnchecked: false);
        DnsMessage query = question.ToQuery(ResolverExchange.CreateId(), hasEdns: false);
        DnsMessage response =
            await ResolverExchange.QueryUdpAsync(socket, new(server, DnsServer.Port), query, deadline);
        if (!response.Answers.Any(record => record.Head.AsSpan().SequenceEqual(wanted.Head)))
        {
            throw new IOException($"expected {expected} for {name}, and got {response.Code} without that address");
        }
    }

    private Socket OpenUdp(IPAddress target) =>
        open(() => new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp));

    private async Task<NetworkStream> ConnectAsync(IPEndPoint target, CancellationToken deadline) => new(
        await TcpDialer.ConnectAsync(open(() => TcpDialer.CreateSocket(target)), target, source: null, deadline),
        ownsSocket: true);

    /// <summary>The error of the last try; null if one succeeds.</summary>
    private async Task<string?> FindErrorAsync(Func<CancellationToken, Task> call)
    {
        for (int count = 1; ; count++)
        {
            Task pause = Task.Delay(RetryDelays.AfterFailure, time, cancellation);
            string? error = await TryAsync(call, CheckPages.Patience / TriesMax);
            if (error is null || count == TriesMax)
            {
                return error;
            }

            await pause;
        }
    }

    /// <summary>The same for what fails until the node has learned of it, however quickly the tries end.</summary>
    private async Task<string?> WaitAsync(Func<CancellationToken, Task> call)
    {
        for (long started = time.GetTimestamp(); ; await Task.Delay(RetryDelays.UntilReady, time, cancellation))
        {
            string? error = await TryAsync(call, Knock.Patience);
            if (error is null || time.GetElapsedTime(started) >= CheckPages.Patience)
            {
                return error;
            }
        }
    }

    private async Task<string?> TryAsync(Func<CancellationToken, Task> call, TimeSpan limit)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            await call(either.Token);
            // It may have left attempts behind that it no longer needs.
            await either.CancelAsync();
            return null;
        }
        catch (Exception exception) when (!cancellation.IsCancellationRequested
            && exception is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            return timeout.IsCancellationRequested ? "no response" : exception.GetBaseException().Message;
        }
    }
}
