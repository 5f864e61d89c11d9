using System.Collections.Concurrent;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: checking many nodes costs each of them the same, and finds what the API gets wrong.</summary>
internal sealed class NodeRoundTests : HostFixture
{
    private static readonly RunningPod Real = new("u1", "shop/db", ["10.244.1.2"], [new("db", "c1")]);

    private readonly ConcurrentQueue<(string Node, string[] Path)> _requests = [];
    private RunningPod[] _running = [];

    [TestCase(2, 1)]
    [TestCase(9, 36)]
    [TestCase(961, 3844)]
    public async Task Nodes_TalkToAFewOthers_AndEndTheirChecks(int count, int pairs)
    {
        string[] names = [.. Enumerable.Range(0, count).Select(static index => $"n{index}")];

        await new NodeRound(RespondAsync, Clock).RunAsync(names, []);

        IEnumerable<string> talking =
            from request in _requests
            from peer in request.Path.Skip(3)
            select string.Join(' ', ((string[])[request.Node, peer]).Order(StringComparer.Ordinal));
        Assert.That(talking.Distinct().Count(), Is.EqualTo(pairs));
        Assert.That(
            _requests.GroupBy(static each => each.Node, static each => each.Path[1])
                .Select(static steps => string.Join(' ', steps.Take(4))),
            Has.Exactly(count).EqualTo("begin run sandbox end"));
    }

    [Test]
    public async Task Partner_OnlyAnswers()
    {
        CheckedMachine[] nodes = await new NodeRound(RespondAsync, Clock).RunAsync(["n1"], ["n2"]);

        Assert.That(_requests.Single(static each => each.Path[1] == "run").Path[3..], Is.EqualTo(["n2"]));
        Assert.That(nodes[1].Results, Is.Empty);
    }

    [Test]
    public async Task Nodes_FollowANewService_WhichIsThenWithdrawn()
    {
        var round = new NodeRound(RespondAsync, Clock) { AskMaster = (path, end) => RespondAsync("m1", path, end) };

        await round.RunAsync(["n1"], ["n2"]);

        Assert.That(
            _requests.Where(static each => each.Node == "m1" || each.Path[1] == CheckPages.Follow)
                .Select(static each => $"{each.Node} {each.Path[1]} {Uri.UnescapeDataString(each.Path[^1])}"),
            Is.EqualTo(["m1 offer n1=n1", "n1 follow 10.96.0.9:7", "m1 withdraw trial"]));
    }

    [Test]
    public async Task Difference_CountsOnlyIfItLasts([Values] bool lasts)
    {
        int looks = 0;
        _running = [Real];
        var round = new NodeRound(RespondAsync, Clock)
        {
            ListPods = (_, _) => Task.FromResult<List<Pod>>([Shown(++looks < 3 || lasts ? "c0" : "c1")]),
        };

        Task<CheckedMachine[]> checking = round.RunAsync(["n1"], []);
        await AdvanceUntilAsync(TimeSpan.FromSeconds(1), () => checking.IsCompleted);

        Assert.That((await checking)[0].Differences, Has.Count.EqualTo(lasts ? 1 : 0));
    }

    [TestCase("c1", "10.244.1.2", null)]
    [TestCase("c0", "10.244.1.2", "is shown with the running container containerd://c0, which does not run")]
    [TestCase("c1", "10.244.7.2", "is shown with the address 10.244.7.2, but has 10.244.1.2")]
    [TestCase(null, "", "runs, but is shown as waiting")]
    public void Status_IsComparedWithWhatRuns(string? container, string address, string? expected) => Assert.That(
        PodTruth.Compare([Shown(container, address)], [Real]).SingleOrDefault()?.Text, Is.EqualTo(expected));

    [Test]
    public void Pod_ThatIsStillStarting_OrEnding_MayDiffer()
    {
        (Pod pulling, Pod hooked, Pod ending) = (Shown(null), Shown(null), Shown("c0"));
        pulling.Spec.Containers!.Add(new() { Name = "large" });
        hooked.Spec.Containers![0].Lifecycle = new() { PostStart = new() };
        ending.Metadata.DeletionTimestamp = Clock.GetUtcNow();

        Pod[] all = [pulling, hooked, ending];
        Assert.That(all.SelectMany(static pod => PodTruth.Compare([pod], [Real])), Is.Empty);
    }

    [Test]
    public void Pod_IsKnownByItsMirror()
    {
        Pod mirror = Shown("c1");
        mirror.Metadata.Uid = "other";
        Assert.That(PodTruth.Compare([mirror], [Real]).Last().Text, Is.EqualTo("runs, but the API does not have it"));

        mirror.Metadata.Annotations = new() { ["kubernetes.io/config.mirror"] = Real.Uid };
        Assert.That(PodTruth.Compare([mirror], [Real]), Is.Empty);
    }

    /// <param name="container">The ID of its running container; null if that waits.</param>
    private static Pod Shown(string? container, string address = "10.244.1.2") => new()
    {
        Metadata = { Namespace = "shop", Name = "db", Uid = "u1" },
        Spec = { Containers = [new() { Name = "db" }] },
        Status =
        {
            PodIP = address,
            ContainerStatuses =
            [
                new()
                {
                    Name = "db",
                    ContainerID = $"containerd://{container}",
                    State = { Running = container is null ? null : new() },
                },
            ],
        },
    };

    private Task<byte[]?> RespondAsync(string node, string path, CancellationToken cancellation)
    {
        _requests.Enqueue((node, path.Split('/')));
        return Task.FromResult<byte[]?>(CheckPages.Write(path.Split('/')[1] switch
        {
            CheckPages.Begin => new([], [node], []),
            CheckPages.Offer => new([CheckResult.Of(CheckKinds.NewService, "trial", error: null)], ["10.96.0.9:7"], []),
            CheckPages.Pods => new([], [], _running),
            _ => CheckPage.Of(),
        }));
    }
}
