using System.Net.Sockets;
using System.Text.RegularExpressions;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network.Dns;
using Keelson.NodeAgent.Network.Dns;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;
using Keelson.Processes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Network.Dns;

/// <summary>Real sockets, a real API server, and real clients where the machine has them.</summary>
public sealed partial class DnsServerTests
{
    private const string Default = ".default.svc.cluster.local";
    private const string Own = "kube-dns.kube-system.svc.cluster.local";

    private TestCluster _cluster;
    private string _address;

    [OneTimeSetUp]
    public async Task StartClusterAsync()
    {
        _cluster = await TestCluster.StartAsync();
        ApiClient client = _cluster.Client;
        _address = (await client.CreateAsync(ServiceOf("web", new ServiceSpec()))).Spec.ClusterIP;
        await client.CreateAsync(ServiceOf("db", new ServiceSpec { ClusterIP = "None" }));
        Service last = await client.CreateAsync(
            ServiceOf("away", new ServiceSpec { Type = "ExternalName", ExternalName = "example.org" }));
        await client.CreateAsync(new EndpointSlice
        {
            Metadata = new ObjectMeta
            {
                Namespace = "default",
                Name = "db",
                Labels = new() { ["kubernetes.io/service-name"] = "db" },
            },
            AddressType = "IPv4",
            Ports = [new() { Name = "http", Port = 8080 }],
            Endpoints =
            [
                .. Enumerable.Range(1, 100).Select(static number =>
                    new Endpoint { Addresses = [$"10.1.0.{number}"], Hostname = $"h{number}" }),
            ],
        });
        _ = _cluster.Informers.For<EndpointSlice>();
        _cluster.Informers.Start();
        await _cluster.Informers.WaitForSyncAsync(CancellationToken.None);
        await ReachAsync(_cluster.Informers, last);
    }

    [OneTimeTearDown]
    public async Task StopClusterAsync() => await _cluster.DisposeAsync();

    // "~" stands for the namespace's domain, "$" for the address of the service "web".
    [TestCase("WeB~", "flags: qr aa rd ra;", "WeB~. 5 IN A $")]
    [TestCase("+tcp _http._tcp.web~ SRV", "5 IN SRV 0 100 80 web~.", "ADDITIONAL SECTION: web~. 5 IN A $")]
    [TestCase("-x $", "5 IN PTR web~.")]
    [TestCase("-x 10.1.0.7", "5 IN PTR h7.db~.")]
    [TestCase("web~ AAAA", "NOERROR", "ANSWER: 0", "IN SOA ns.dns.cluster.local. hostmaster.cluster.local. 1 7200")]
    [TestCase("none~", "NXDOMAIN", "AUTHORITY: 1")]
    [TestCase("dns-version.cluster.local TXT", "IN TXT \"1.1.0\"")]
    [TestCase("away~", "away~. 5 IN CNAME example.org. example.org. 30 IN A 192.0.2.1")]
    [TestCase("+noedns +ignore db~", "flags: qr aa tc rd ra;", "ANSWER: 29,")]
    [TestCase("+bufsize=2000 +ignore db~", "flags: qr aa rd ra;", "ANSWER: 100,")]
    [TestCase("_http._tcp.db~ SRV", "(TCP)", "ANSWER: 100, AUTHORITY: 0, ADDITIONAL: 101", "8080 h100.db~.")]
    [TestCase("+edns=1 +noednsnegotiation web~", "BADVERS")]
    [Category("System")]
    public async Task Dig_OfName_ShowsTheRecords(string arguments, params string[] expected)
    {
        await using var resolver = new FakeResolver(static query => [FakeResolver.Found(query, 1)]);
        await using TestNames names = Start(resolver);

        string output = await RunAsync("dig", $"-r @127.0.0.1 -p {names.Endpoint.Port} +time=30 {Expand(arguments)}");

        Assert.That(expected.Select(Expand).Where(part => !output.Contains(part)), Is.Empty, output);
        Assert.That(output, Does.Not.Contain("malformed").And.Not.Contain("extra bytes"));
    }

    [TestCase("web~", "Name: web~ Address: $")]
    [TestCase("$", "name = web~")]
    [TestCase("-type=srv _http._tcp.web~", "service = 0 100 80 web~")]
    [TestCase("none~", "NXDOMAIN")]
    [Category("System")]
    public async Task BusyboxNslookup_OfName_ShowsTheRecords(string arguments, string expected)
    {
        await using TestNames names = Start();

        string output = await RunAsync("busybox", $"nslookup -timeout=30 {Expand(arguments)} {names.Endpoint}");

        Assert.That(output, Does.Contain(Expand(expected)));
    }

    [Test]
    public async Task ClusterName_FromBeforeTheSyncUntilTheApiServerIsAway_FollowsTheInformers()
    {
        TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        await using var informers = new SharedInformers(client, TimeProvider.System, NullLogger.Instance);
        await using var names = new TestNames(informers, TestNames.RelaxedLimits);
        List<string> answers = [await names.QueryAsync($"web{Default}")];
        Service web;
        await using (server)
        {
            informers.Start();
            await informers.WaitForSyncAsync(CancellationToken.None);
            answers.Add(await names.QueryAsync($"web{Default}"));
            web = await client.CreateAsync(ServiceOf("web", new ServiceSpec()));
            await ReachAsync(informers, web);
        }

        answers.Add(await names.QueryAsync($"web{Default}"));

        Assert.That(answers, Is.EqualTo(["ServFail", "NXDomain", web.Spec.ClusterIP]));
    }

    [Test]
    public async Task OutsideName_AskedTwice_IsForwardedOnceWithIdAndPortOfItsOwn()
    {
        await using var resolver = new FakeResolver(static query => [FakeResolver.Found(query, 1)]);
        await using TestNames names = Start(resolver);

        for (int number = 0; number < 20; number++)
        {
            Assert.That(await names.QueryAsync($"n{number / 2}.org"), Is.EqualTo("192.0.2.1"));
        }

        DnsCounters counters = names.Server.Counters;
        Assert.That((counters.Queries, counters.Forwarded, counters.CacheHits), Is.EqualTo((20L, 10L, 10L)));
        Assert.That(counters.Responses, Does.Contain(("NOERROR", 20L)));
        Assert.That(resolver.Queries.DistinctBy(static query => query.Id).Count(), Is.InRange(5, 10));
        Assert.That(resolver.Queries.DistinctBy(static query => query.Port).Count(), Is.InRange(5, 10));
    }

    [Test]
    public async Task OutsideName_WithResponsesToOtherQueries_WaitsForItsOwn()
    {
        await using var resolver = new FakeResolver(static query =>
        [
            FakeResolver.Found(query with { Id = (ushort)(query.Id ^ 1) }, 2),
            FakeResolver.Found(TestNames.QueryOf("other.org", query.Id), 3),
            FakeResolver.Found(query, 4) with { Bits = HeaderBits.None },
            FakeResolver.Found(query, 1),
        ]);
        await using TestNames names = Start(resolver);

        Assert.That(await names.QueryAsync("example.org"), Is.EqualTo("192.0.2.1"));
    }

    [Test]
    public async Task OutsideName_OfResolversThatFailOrKnowNoEdns_IsAskedAgain()
    {
        await using var failing = new FakeResolver(static query => [FakeResolver.Failed(query, ResponseCode.Refused)]);
        await using var old = new FakeResolver(static query => query.Edns is null
            ? [FakeResolver.Found(query, 1)]
            : [FakeResolver.Failed(new DnsMessage { Id = query.Id }, ResponseCode.FormErr)]);
        await using TestNames names = Start(failing, old);

        Assert.That(await names.QueryAsync("example.org"), Is.EqualTo("192.0.2.1"));
    }

    [Test]
    public async Task OutsideName_OfSilentResolver_GoesToTheNextFromThenOn()
    {
        await using var silent = new FakeResolver(static _ => []);
        await using var good = new FakeResolver(static query => [FakeResolver.Found(query, 1)]);
        var time = new FiredTime();
        await using TestNames names = Start(silent, good);
        var resolvers = new Resolvers(names.Options with { Time = time });
        var question = new UpstreamQuery("example.org", RecordType.A, WantsSignatures: false, IsUnchecked: false);

        Task<DnsMessage> first = resolvers.QueryAsync(question, CancellationToken.None);
        time.FireFirst();

        Assert.That(TestNames.TextOf(await first.WaitAsync(TimeSpan.FromSeconds(60))), Is.EqualTo("192.0.2.1"));
        await resolvers.QueryAsync(question, CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(60));
        Assert.That(good.Queries, Has.Count.EqualTo(2));
    }

    [Test]
    public async Task OutsideName_WhenNoResolverAnswers_Fails()
    {
        await using var silent = new FakeResolver(static _ => []);
        DnsLimits limits =
            TestNames.RelaxedLimits with { ResolverTimeout = TimeSpan.FromMilliseconds(20), WaitingMax = 1 };
        await using var names = new TestNames(_cluster.Informers, limits, silent);

        Assert.That(await names.QueryAsync("a.org"), Is.EqualTo("ServFail"));
        Assert.That(await names.QueryAsync("b.org"), Is.EqualTo("ServFail"));
    }

    [Test]
    public async Task Resolver_CountsAsLost_OnlyIfItHasAnswered()
    {
        bool isUp = false;
        await using var site = new FakeResolver(query =>
            Volatile.Read(ref isUp) && query.Question!.Name == "site.test" ? [FakeResolver.Found(query, 1)] : []);
        await using TestNames names = Start(site);
        var resolvers = new Resolvers(names.Options);
        var question = new UpstreamQuery("site.test", RecordType.A, WantsSignatures: false, IsUnchecked: false);
        var givenUp = new CancellationToken(canceled: true);
        Assert.That(await resolvers.TryAsync(givenUp), Is.EqualTo(ResolverState.Unused));

        Volatile.Write(ref isUp, true);
        await resolvers.QueryAsync(question, default);
        Assert.That(await resolvers.TryAsync(default), Is.EqualTo(ResolverState.Responding), "it asks that again");

        Volatile.Write(ref isUp, false);
        Assert.That(await resolvers.TryAsync(givenUp), Is.EqualTo(ResolverState.Lost));
    }

    [Test]
    public async Task OutsideName_WithLongAnswer_ComesOverTcp()
    {
        await using var resolver = new FakeResolver(static query => [FakeResolver.Found(query, 1, count: 200)]);
        await using TestNames names = Start(resolver);
        await using NetworkStream stream = await names.ConnectAsync();

        await stream.WriteAsync(StreamFrames.Of(TestNames.QueryOf("example.org")));
        stream.Socket.Shutdown(SocketShutdown.Send);

        Assert.That((await names.ReceiveAsync(stream))!.Answers, Has.Count.EqualTo(200));
    }

    [Test]
    public async Task ResolverFile_ThatChanges_IsFollowedButNeverToTheServerItself()
    {
        await using var resolver = new FakeResolver(static query => [FakeResolver.Found(query, 1)]);
        await using TestNames names = Start();

        names.Name(names.Endpoint);
        Assert.That(await names.QueryAsync("a.org"), Is.EqualTo("ServFail"));
        names.Name(resolver.Endpoint);
        Assert.That(await names.QueryAsync("a.org"), Is.EqualTo("192.0.2.1"));
        File.Delete(names.Options.ResolverFile);
        Assert.That(await names.QueryAsync("b.org"), Is.EqualTo("192.0.2.1"));
    }

    [Test]
    public async Task Flood_TowardsSilentResolver_IsRefusedAndClusterNamesGoOn()
    {
        await using var silent = new FakeResolver(static _ => []);
        DnsLimits limits = TestNames.RelaxedLimits with { ForwardsMax = 2, WaitingMax = 3 };
        await using var names = new TestNames(_cluster.Informers, limits, silent);
        using var client = new UdpClient(AddressFamily.InterNetwork);

        foreach (string name in new[] { "a.org", "b.org", "c.org", "a.org", "b.org", Own })
        {
            await names.SendAsync(client, TestNames.QueryOf(name));
        }

        foreach (string expected in new[] { "c.org Refused", "b.org Refused", $"{Own} 127.0.0.1" })
        {
            DnsMessage response = await names.ReceiveAsync(client);
            Assert.That($"{response.Question!.Name} {TestNames.TextOf(response)}", Is.EqualTo(expected));
        }

        Assert.That((names.Server.Counters.Forwarded, names.Server.Counters.Dropped), Is.EqualTo((2L, 2L)));
    }

    [Test]
    public async Task Datagrams_ThatAreNoQueries_AreDroppedOrRefused()
    {
        await using TestNames names = Start();
        using var client = new UdpClient(AddressFamily.InterNetwork);

        await client.SendAsync(ReadOnlyMemory<byte>.Empty, names.Endpoint);
        await client.SendAsync(Enumerable.Repeat((byte)0xff, 20_000).ToArray(), names.Endpoint);
        await client.SendAsync(Convert.FromHexString("000701000001000000000000c00c00010001"), names.Endpoint);

        Assert.That(TestNames.TextOf(await names.ReceiveAsync(client)), Is.EqualTo("FormErr"));
        Assert.That(await names.QueryAsync(Own), Is.EqualTo("127.0.0.1"));
        Assert.That(names.Server.Counters.Dropped, Is.EqualTo(2));
    }

    [Test]
    public async Task Pipeline_BehindQueryThatWaits_IsAnswered()
    {
        await using var silent = new FakeResolver(static _ => []);
        await using TestNames names = Start(silent);
        await using NetworkStream stream = await names.ConnectAsync();

        await stream.WriteAsync(Enumerable.Range(0, 101).SelectMany(static id =>
            StreamFrames.Of(TestNames.QueryOf(id == 0 ? "a.org" : Own, (ushort)id))).ToArray());

        HashSet<int> ids = [];
        while (ids.Count < 100)
        {
            ids.Add((await names.ReceiveAsync(stream))!.Id);
        }

        Assert.That(ids, Is.EquivalentTo(Enumerable.Range(1, 100)));
    }

    [Test]
    public async Task Connections_BeyondTheLimit_CloseTheIdlest()
    {
        await using var names = new TestNames(_cluster.Informers, TestNames.RelaxedLimits with { ConnectionsMax = 2 });
        await using NetworkStream busy = await names.ConnectAsync();
        await using NetworkStream idle = await names.ConnectAsync();
        await AskAsync(idle);
        await AskAsync(busy);

        await using NetworkStream late = await names.ConnectAsync();

        Assert.That(await names.ReceiveAsync(idle), Is.Null);
        Assert.That((await AskAsync(busy), await AskAsync(late)), Is.EqualTo(("127.0.0.1", "127.0.0.1")));

        async Task<string> AskAsync(NetworkStream stream)
        {
            await stream.WriteAsync(StreamFrames.Of(TestNames.QueryOf(Own)));
            return TestNames.TextOf(await names.ReceiveAsync(stream));
        }
    }

    [Test]
    public async Task Connection_ThatSendsNothing_IsClosed()
    {
        DnsLimits limits = TestNames.RelaxedLimits with { IdleTimeout = TimeSpan.FromMilliseconds(20) };
        await using var names = new TestNames(_cluster.Informers, limits);
        await using NetworkStream stream = await names.ConnectAsync();

        Assert.That(await names.ReceiveAsync(stream), Is.Null);
    }

    [Test]
    public async Task Start_AtAddressOfAnotherServer_ThrowsAndLeavesThatOne()
    {
        await using TestNames names = Start();

        Assert.That(
            () => DnsServer.Start(names.Options with { Listen = [names.Endpoint] }), Throws.TypeOf<SocketException>());
        Assert.That(await names.QueryAsync(Own), Is.EqualTo("127.0.0.1"));
    }

    private static Service ServiceOf(string name, ServiceSpec spec)
    {
        spec.Ports = [new ServicePort { Name = "http", Port = 80 }];
        return new Service { Metadata = new ObjectMeta { Namespace = "default", Name = name }, Spec = spec };
    }

    private static Task ReachAsync(SharedInformers informers, Service written) => informers.For<Service>()
        .WaitForVersionAsync(long.Parse(written.Metadata.ResourceVersion), CancellationToken.None);

    /// <returns>What the program writes, with single spaces between the words.</returns>
    private static async Task<string> RunAsync(string program, string arguments)
    {
        string? path = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
            .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);
        if (path is null)
        {
            Assert.Ignore($"{program} is not installed");
        }

        return Spaces().Replace((await Subprocess.RunAsync(path, arguments.Split(' '))).Output, " ");
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    private string Expand(string text) => text.Replace("~", Default).Replace("$", _address);

    private TestNames Start(params FakeResolver[] resolvers) =>
        new(_cluster.Informers, TestNames.RelaxedLimits, resolvers);

    /// <summary>Lets the first timer end when the test says so.</summary>
    private sealed class FiredTime : TimeProvider
    {
        private Action? _first;

        public void FireFirst() => _first!();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _first ??= () => callback(state);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
