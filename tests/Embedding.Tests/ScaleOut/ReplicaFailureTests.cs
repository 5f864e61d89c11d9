using Keelson.Embedding.Tests.Cluster;
using Keelson.Processes;
using Keelson.Wire;
using Microsoft.AspNetCore.SignalR.Client;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>Goal: the cache and the backplane keep their promises when real replicas fail.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class ReplicaFailureTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;
    private readonly List<KeelsonProcess> _programs = [];

    public void Dispose()
    {
        _programs.ForEach(static program => program.Dispose());
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Method: three processes of the sample WebChat, each with one of Microsoft's clients.</summary>
    [Test]
    [RetryOnTakenPort]
    public async Task Chat_WhoseLeaderIsKilled_LosesAndRepeatsNothingBetweenTheOthers()
    {
        (int peers, int clients) = (LoopbackPort.FindFree(), LoopbackPort.FindFree());
        string[] urls =
            await Task.WhenAll(Enumerable.Range(0, 3).Select(ordinal => StartAsync(ordinal, peers, clients)));
        int leader = await FindLeaderAsync(clients);
        string[] survivors = [.. urls.Where((_, ordinal) => ordinal != leader)];
        await using HubListener doomed = new(urls[leader]), ann = new(survivors[0]), bob = new(survivors[1]);
        await Task.WhenAll(doomed.StartAsync(), ann.StartAsync(), bob.StartAsync());

        Task<List<string>[]> talk =
            Task.WhenAll(TalkAsync(ann, "ann", _programs[leader]), TalkAsync(bob, "bob", _programs[leader]));
        await Patience.UntilAsync(() => doomed.Heard.Count >= 20);
        _programs[leader].Kill();
        List<string>[] said = await talk.WaitAsync(Patience.Limit);

        await using var moved = new HubListener(survivors[0]);
        await moved.StartAsync();
        await bob.Connection.InvokeAsync("Say", "lobby", "last");
        await moved.HearUntilAsync("last");
        foreach (HubListener listener in (HubListener[])[ann, bob])
        {
            await Patience.UntilAsync(() => said.All(texts => listener.Heard.Contains(texts[^1])));
            Assert.That(listener.Heard.Where(static text => text[0] == 'a'), Is.EqualTo(said[0]));
            Assert.That(listener.Heard.Where(static text => text[0] == 'b'), Is.EqualTo(said[1]));
            Assert.That(listener.Reconnects, Is.Zero);
        }
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Cache_OnAReplicaWithoutAMajority_StopsServingAndFollowsAgainLater()
    {
        await using var replicas = new TestReplicas();
        await replicas.StartAsync(3);
        using var lonely = new CacheInstance(replicas[0].Store);
        await lonely.GetAsync("k", "old");
        Assert.That(lonely.Peek("k"), Is.EqualTo("old"));

        await replicas.StopAsync(1, 2);
        await lonely.PassTimeUntilAsync(() => lonely.Peek("k") is null && lonely.Log.Contains("cannot follow"));
        Assert.That(await lonely.GetAsync("k", "made"), Is.EqualTo("made"));

        await replicas.StartAsync(3, 1);
        using var back = new CacheInstance(replicas[1].Store);
        await back.Cache.SetAsync("k", "new");
        await lonely.PassTimeUntilAsync(() => lonely.Log.Contains("follows its store again"));
        await Patience.UntilAsync(() => lonely.Peek("k") is null);
        Assert.That(await lonely.GetAsync("k", "unused"), Is.EqualTo("new"));
    }

    /// <summary>Talks until a program has ended, and for fifty messages more.</summary>
    private static async Task<List<string>> TalkAsync(HubListener speaker, string name, KeelsonProcess doomed)
    {
        List<string> said = [];
        for (int left = 50; left > 0; left -= doomed.HasExited ? 1 : 0)
        {
            said.Add($"{name} {said.Count}");
            await speaker.Connection.InvokeAsync("Say", "lobby", said[^1]);
        }

        return said;
    }

    private static async Task<int> FindLeaderAsync(int port)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var timeout = new CancellationTokenSource(Patience.Limit);
        for (int ordinal = 0; ; ordinal = (ordinal + 1) % 3)
        {
            string metrics = await http.GetStringAsync($"http://127.0.0.1{ordinal}:{port}/metrics", timeout.Token);
            if (metrics.Contains("\netcd_server_is_leader 1", StringComparison.Ordinal))
            {
                return ordinal;
            }
        }
    }

    private async Task<string> StartAsync(int ordinal, int peers, int clients)
    {
        const string Before = "Now listening on: ";
        var program = KeelsonProcess.StartSample(
            "WebChat",
            "--urls=http://127.0.0.1:0",
            $"--ConnectionStrings:Keelson=Directory={_directory}/{ordinal};Replicas=3;Ordinal={ordinal};"
                + $"Address=http://127.0.0.1{{n}}:{peers};Clients=http://127.0.0.1{ordinal}:{clients}");
        _programs.Add(program);
        return $"{(await program.WaitForLineAsync(Before)).Split(Before)[1]}/chat";
    }
}
