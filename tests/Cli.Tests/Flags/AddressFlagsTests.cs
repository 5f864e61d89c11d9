using System.CommandLine;
using Keelson.Base.Codec;
using Keelson.Cli.Flags;
using Keelson.EtcdServer.Flags;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Stores;
using Keelson.StoreServer.Options;
using Keelson.Tools.Migration;
using Keelson.Tools.Settings;

namespace Keelson.Cli.Tests.Flags;

/// <summary>Goal: flags take short IPv4 addresses, as in release 3, and never read one as octal.</summary>
internal sealed class AddressFlagsTests
{
    [TestCase("0", "0.0.0.0")]
    [TestCase("127.1", "127.0.0.1")]
    [TestCase("127.258", "127.0.1.2")]
    [TestCase("0x7f.1", "127.0.0.1")]
    [TestCase("010.0.0.010", "10.0.0.10")]
    public void Address_MeansTheSameInEveryFlag(string text, string address)
    {
        ControlPlaneOptions up = UpLine.Read($"--bind-address={text} --advertise-address={text} --cluster-dns={text} "
            + $"--healthz-bind-address={text}:1 --metrics-bind-address={text}:1 --container-runtime-endpoint=/none");
        NetworkFeatures network = up.Node!.Network;
        var proxy = new ProxyFlags();
        ParseResult start = proxy.Create("gateway", "", new Command("start")).Parse($"start --listen-addr={text}:1");
        object?[] found =
        [
            up.Listen.Address, up.Address ?? up.Listen.Address, network.ClusterDns[0], network.HealthAddress!.Address,
            network.MetricsAddress!.Address, proxy.ReadListen(start).Address, ServerList.Parse(text)[0].Split(':')[0],
            StoreEndpoints.Read($"http://{text}:1")[0]!.Host, ServerAddress.ReadEndpoint($"{text}:1", false).Host,
            EndpointUrl.Parse($"http://{text}:1", out _)!.Host,
        ];
        Assert.That(found.Select(static value => $"{value}"), Is.All.EqualTo(address));
    }

    [TestCase("203.0.113.07", "203.0.113.7")]
    [TestCase("Home.Example.", "home.example")]
    [TestCase("203.0.113.777", null)]
    [TestCase("*.example", null)]
    [TestCase("home.example:6443", null)]
    [TestCase("localhost", null)]
    [TestCase(".", null)]
    public void PublicAddress_IsAnAddressOrAName(string text, string? host)
    {
        ParseResult line = new Command("up") { PublicAddressFlag.Option }.Parse($"--public-address={text}");

        Assert.That(line.Errors.Count == 0 ? PublicAddressFlag.Read(line) : null, Is.EqualTo(host));
    }

    [Test]
    public void Networks_MayBeShort() => Assert.That(
        $"{UpLine.Read("--cluster-cidr=10.244.0/16 --service-cluster-ip-range=10.96.0/16").PodRanges[0]}",
        Is.EqualTo("10.244.0.0/16"));

    [Test]
    public void StoreUrl_IsListenedOn_AndKeepsTheTextOfItsMemberId()
    {
        OptionsReading reading = OptionsReader.Read(
            ["--listen-client-urls=http://0:1", "--advertise-client-urls=http://127.1:1"],
            new Dictionary<string, string>(),
            static _ => "");
        Assert.That($"{((OptionsReading.Serve)reading).Options.AdvertiseClientUrls[0]}", Is.EqualTo("http://127.1:1"));
    }

    [TestCase("https://u:p@010.1:1/01?02", "https://u:p@10.0.0.1:1/01?02")]
    [TestCase("http://0377.0.0.1", "http://377.0.0.1")]
    [TestCase("", null)]
    [TestCase("2001:db8::1", null)]
    [TestCase("[::1]:1", null)]
    [TestCase("01.example.com:1", null)]
    [TestCase("unix://127.1:1", null)]
    public void Expand_ChangesOnlyANumericHost(string text, string? expanded) =>
        Assert.That(IPText.Expand(text), Is.EqualTo(expanded ?? text));
}
