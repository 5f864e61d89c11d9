using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;

namespace Keelson.Hosting.Tests.Machines;

/// <summary>Goal: only a cluster that begins with a public address gets WireGuard unasked, and it keeps it.</summary>
internal sealed class PodNetworkChoiceTests : HostFixture
{
    private const string Public = "--public-address=203.0.113.7";
    private const string WireGuard = "--pod-network=wireguard";

    [TestCase(Public, null, "wireguard")]
    [TestCase("--api-port=1", null, null)]
    [TestCase($"{Public} --pod-network=auto", null, null)]
    [TestCase($"{Public} --store-endpoints=https://store", null, null)]
    [TestCase(Public, "--api-port=1", null)]
    [TestCase(Public, WireGuard, "wireguard")]
    [TestCase("--api-port=1", WireGuard, "wireguard")]
    [TestCase($"{Public} --pod-network=auto", WireGuard, null)]
    public void Default_DependsOnHowTheClusterBegan(string given, string? earlier, string? added)
    {
        if (earlier is not null)
        {
            MachineLife.In(Root).Change(record => record with { LastFlags = [earlier] });
        }

        Assert.That(FindDefault(given), Is.EqualTo(added));
    }

    [TestCase(true, "wireguard")]
    [TestCase(false, null)]
    public async Task Store_WithoutFlags_IsARestoredOne_UnlessAFirstStartFailed(bool hasFailed, string? added)
    {
        await using (await StartAsync(Options with { DataDirectory = $"{Root}/other" }))
        {
            PodNetworkChoice.RecordFirstStart(Root, FlagSet.Parse(hasFailed ? [WireGuard] : []));
        }

        Directory.Move($"{Root}/other/store", $"{Root}/store");

        Assert.That(FindDefault(Public), Is.EqualTo(added));
    }

    private string? FindDefault(string given) =>
        PodNetworkChoice.FindDefault(Root, FlagSet.Parse(given.Split(' '))).Find(FlagNames.PodNetwork);
}
