using Keelson.Network.WireGuard;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>Runs <c>wg</c>, which drives both kinds of device, and <c>wireguard-go</c> and <c>nft</c>.</summary>
/// <param name="prefix">The words before each command.</param>
internal sealed class WireGuardTools(IReadOnlyList<string> prefix, TimeProvider time)
{
    /// <summary>Keeps a command line far below the kernel's limit.</summary>
    private const int ChangesPerCall = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public bool HasNft => new Tool("nft", time).Find() is not null;

    private string Wg => Require("wg", "install wireguard-tools");

    private string Nft => Require("nft", "install nftables");

    public async Task<string> CreateKeyAsync(CancellationToken cancellation) =>
        (await RunAsync([Wg, "genkey"], null, cancellation)).Trim();

    public async Task<string> DerivePublicKeyAsync(string privateKey, CancellationToken cancellation) =>
        (await RunAsync([Wg, "pubkey"], privateKey, cancellation)).Trim();

    public async Task<DeviceListing> ShowAsync(string device, CancellationToken cancellation) =>
        DeviceListing.Parse(await RunAsync([Wg, "show", device, "dump"], null, cancellation));

    /// <summary>The key goes through a pipe, because every user can read a command line.</summary>
    public Task SetKeyAsync(string device, string privateKey, CancellationToken cancellation) =>
        RunAsync([Wg, "set", device, "private-key", "/dev/stdin"], privateKey, cancellation);

    public async Task SetPortAsync(string device, int port, CancellationToken cancellation)
    {
        try
        {
            await RunAsync([Wg, "set", device, "listen-port", $"{port}"], null, cancellation);
        }
        catch (IOException exception)
        {
            throw new IOException($"WireGuard needs the UDP port {port}: {exception.Message}", exception);
        }
    }

    public async Task ChangeAsync(string device, List<PeerChange> changes, CancellationToken cancellation)
    {
        foreach (PeerChange[] some in changes.Chunk(ChangesPerCall))
        {
            await RunAsync(
                [Wg, "set", device, .. some.SelectMany(static change => change.ToArguments())], null, cancellation);
        }
    }

    /// <summary>
    /// The program makes the device, stays in the background, and ends when the device is deleted. In a session of
    /// its own it gets no signal that is meant for this process. It gets no variables, because with LOG_LEVEL it
    /// would keep our pipes open (wireguard-go, main.go).
    /// </summary>
    public Task StartUserDeviceAsync(string device, CancellationToken cancellation) => RunAsync(
        [
            Require("env", "install coreutils"), "-i", Require("setsid", "install util-linux"),
            Require("wireguard-go", "this kernel has no WireGuard, so install it, or load the module wireguard"),
            device,
        ],
        null,
        cancellation);

    /// <summary>Empty if the kernel has no such table.</summary>
    public async Task<string> ListGuardAsync(CancellationToken cancellation) =>
        (await RunAsync([Nft, "list", "tables", "inet"], null, cancellation)).Split('\n')
        .Contains($"table inet {MeshGuard.Table}")
            ? await RunAsync([Nft, "list", "table", "inet", MeshGuard.Table], null, cancellation)
            : "";

    /// <summary>From a pipe, nft would carry out half a script if this process died while writing.</summary>
    public async Task WriteRulesAsync(string script, CancellationToken cancellation)
    {
        string path = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(path, script, cancellation);
            await RunAsync([Nft, "--file", path], null, cancellation);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private string Require(string program, string advice) =>
        new Tool(program, time).Find() ?? throw new IOException($"{program} is not installed: {advice}");

    private Task<string> RunAsync(string[] command, string? input, CancellationToken cancellation)
    {
        string[] words = [.. prefix, .. command];
        return new Tool(words[0], time) { Input = input, Timeout = Timeout }
            .RunAsync(words[1..], cancellation);
    }
}
