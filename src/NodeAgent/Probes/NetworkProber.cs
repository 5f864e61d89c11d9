using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Probes;

/// <summary>Probes containers by exec or over the pod's network (kubernetes, pkg/probe).</summary>
public sealed class NetworkProber(IContainerRuntime runtime, TimeProvider time) : IProber, IDisposable
{
    private readonly HttpGet _http = new();

    /// <inheritdoc/>
    public Task<ProbeAnswer> ProbeAsync(ProbeTarget target, Probe probe, CancellationToken cancellation) =>
        TryRunAsync(target, probe.Exec is null ? probe : Expand(probe, target.Container), cancellation);

    /// <inheritdoc/>
    public async Task<string> RunHookAsync(
        ProbeTarget target, LifecycleHandler hook, CancellationToken cancellation)
    {
        if (hook.Sleep is { } sleep)
        {
            await TimerDelays.DelayAsync(Seconds.ToTimeSpan(sleep.Seconds), time, cancellation);
            return "";
        }

        // A hook has no timeout of its own: the caller cancels it.
        var probe = new Probe
        {
            Exec = hook.Exec,
            HttpGet = hook.HttpGet is { } get ? HttpGet.ForHook(get) : null,
            TcpSocket = hook.TcpSocket,
            TimeoutSeconds = 0,
        };
        ProbeAnswer response = await TryRunAsync(target, probe, cancellation);
        if (probe.HttpGet is { } plain && response.LacksTls)
        {
            // Kubelets once ignored the scheme of a hook, so they try again without TLS and credentials.
            plain.Scheme = "HTTP";
            plain.HttpHeaders!.RemoveAll(
                static header => header.Name.Equals("Authorization", StringComparison.OrdinalIgnoreCase));
            response = await TryRunAsync(target, probe, cancellation);
        }

        // Any HTTP response counts as delivered (kubernetes, pkg/kubelet/lifecycle/handlers.go).
        return response.IsSuccess || response.WasReached ? ""
            : response.Output.Length > 0 ? response.Output : "command failed";
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    /// <summary>
    /// A probe's command sees the literal values of the container's <c>env</c>, and a hook's sees none (kubernetes,
    /// pkg/kubelet/container/helpers.go: ExpandContainerCommandOnlyStatic).
    /// </summary>
    private static Probe Expand(Probe probe, Container container)
    {
        Probe expanded = probe.Clone();
        expanded.Exec!.Command = probe.Exec!.Command?.ConvertAll(word =>
            VariableExpansion.Expand(word, name => container.Env?.FindLast(variable => variable.Name == name)?.Value));
        return expanded;
    }

    private async Task<ProbeAnswer> TryRunAsync(ProbeTarget target, Probe probe, CancellationToken cancellation)
    {
        try
        {
            return await RunAsync(target, probe, cancellation);
        }
        catch (Exception exception) when (exception is UriFormatException or InvalidTextException)
        {
            // A pod has no address while its sandbox ends, and users may name hosts that cannot exist.
            return new ProbeAnswer(false, exception.Message);
        }
    }

    private Task<ProbeAnswer> RunAsync(ProbeTarget target, Probe probe, CancellationToken cancellation) => probe switch
    {
        { Exec: not null } => ExecAsync(target, probe, cancellation),
        { HttpGet: { } get } => _http.ProbeAsync(target, get, cancellation),
        { TcpSocket: { } tcp } => ConnectAsync(target, tcp, cancellation),
        { Grpc: { } grpc } => GrpcHealth.ProbeAsync(target, grpc, probe.TimeoutSeconds, cancellation),
        _ => Task.FromResult(new ProbeAnswer(false, "missing probe handler")),
    };

    private async Task<ProbeAnswer> ExecAsync(ProbeTarget target, Probe probe, CancellationToken cancellation)
    {
        try
        {
            TimeSpan timeout = TimeSpan.FromSeconds(probe.TimeoutSeconds);
            ExecSyncResult result = await runtime.ExecSyncAsync(
                target.ContainerId, probe.Exec?.Command ?? [], timeout, cancellation);
            return result.ExitCode == 0 ? new ProbeAnswer(true) : new ProbeAnswer(false, result.Output);
        }
        catch (TimeoutException)
        {
            return new ProbeAnswer(false, ProbeErrors.OfTimeout(target, probe));
        }
        catch (RuntimeException exception)
        {
            return new ProbeAnswer(false, exception.Message) { IsUnknown = true };
        }
    }

    private static async Task<ProbeAnswer> ConnectAsync(
        ProbeTarget target, TCPSocketAction tcp, CancellationToken cancellation)
    {
        if (ContainerPorts.Find(target.Container, tcp.Port) is not { } port)
        {
            return ProbeErrors.NoSuchPort(tcp.Port);
        }

        string host = HostName.Of(tcp.Host.Length > 0 ? tcp.Host : target.Address).Text;
        try
        {
            await using Stream accepted = await TcpDialer.OpenAsync(new DnsEndPoint(host, port), cancellation);
            return new ProbeAnswer(true);
        }
        catch (SocketException exception)
        {
            return new ProbeAnswer(false, ProbeErrors.OfDial(ProbeErrors.AddressOf(host, port), exception));
        }
    }
}
