using System.Net;
using Keelson.Network.Routes;
using Keelson.Network.WireGuard;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>Keeps a machine's rules, devices, peers and routes as a plan and the peers' responses say.</summary>
internal sealed class MeshWriter(WireGuardOptions options, WireGuardTools tools)
{
    private readonly MeshDevices _devices = MeshDevices.Of(options.NodeName, Path.GetFullPath(options.DataDirectory));

    /// <summary>The rules that were written last, and how nft listed them then.</summary>
    private (string Script, string Listing) _guard = ("", "");

    /// <summary>What the routes were written for.</summary>
    private (MeshPlan Plan, MeshNode[] Relayed)? _routed;

    public MeshPaths Paths { get; } = new();

    /// <summary>The rules come first, so that no device ever lacks them.</summary>
    public async Task WriteMachineAsync(MeshPlan plan, CancellationToken cancellation)
    {
        _routed = null;
        string script = MeshGuard.ScriptOf(plan, options.IsOurs());
        if (_guard.Script != script || _guard.Listing != await tools.ListGuardAsync(cancellation))
        {
            await tools.WriteRulesAsync(script, cancellation);
            _guard = (script, await tools.ListGuardAsync(cancellation));
        }

        List<string> missing = [];
        OnKernel(writer => missing = writer.AddLinks());
        foreach (string device in missing)
        {
            await tools.StartUserDeviceAsync(device, cancellation);
        }

        OnKernel(writer => writer.WriteLinks(plan));
    }

    /// <summary>Reads what the devices have heard, and acts on it.</summary>
    public async Task StepAsync(MeshPlan plan, NodeKeys keys, DateTimeOffset now, CancellationToken cancellation)
    {
        // New keys are used from the moment at which the peers learn of them.
        bool areKnown = plan.Own.Keys == keys.Published;
        DeviceListing direct = await ReadAsync(
            new(_devices.Direct, MeshDevices.DirectPort, keys.Direct, keys.Published.Direct), areKnown, cancellation);
        DeviceListing relayed = await ReadAsync(
            new(_devices.Relayed, MeshDevices.RelayedPort, keys.Relayed, keys.Published.Relayed),
            areKnown,
            cancellation);
        List<PeerChange> ofDirect = Paths.StepDirect(plan, direct, now);
        List<PeerChange> ofRelayed = Paths.StepRelayed(plan, relayed, now);
        MeshNode[] detours = [.. plan.Peers.Where(peer => Paths.IsRelayed(peer, now))];
        if (!ReferenceEquals(_routed?.Plan, plan) || !_routed.Value.Relayed.SequenceEqual(detours))
        {
            OnKernel(writer => writer.WriteRoutes(plan, detours));
            _routed = (plan, detours);
        }

        await tools.ChangeAsync(_devices.Direct, ofDirect, cancellation);
        await tools.ChangeAsync(_devices.Relayed, ofRelayed, cancellation);
        IPAddress[] quiet = [.. Paths.FindPings(plan, now)];
        options.OnNode(() => PeerPings.Send(quiet));
    }

    private async Task<DeviceListing> ReadAsync(KeyedDevice device, bool isKeyKnown, CancellationToken cancellation)
    {
        DeviceListing found = await tools.ShowAsync(device.Name, cancellation);
        if (found.Port != device.Port)
        {
            await tools.SetPortAsync(device.Name, device.Port, cancellation);
        }

        if (found.Key == device.PublicKey || (found.Key is not null && !isKeyKnown))
        {
            return found;
        }

        // Peers that are added again begin their handshakes at once.
        await tools.ChangeAsync(
            device.Name, [.. found.Peers.Keys.Select(static key => new PeerChange(key, null))], cancellation);
        await tools.SetKeyAsync(device.Name, device.PrivateKey, cancellation);
        return found with { Peers = new Dictionary<string, DevicePeer>() };
    }

    private void OnKernel(Action<DeviceWriter> work) => options.OnNode(() =>
    {
        using var kernel = new KernelNetwork();
        work(new DeviceWriter(kernel, _devices));
    });

    private readonly record struct KeyedDevice(string Name, int Port, string PrivateKey, string PublicKey);
}
