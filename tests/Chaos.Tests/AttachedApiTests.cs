using System.Text.Json.Nodes;
using Keelson.Chaos.Checking;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;
using Keelson.Chaos.Targets;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: each check of a Kubernetes API notices its error, and none blames a sound server.</summary>
[Category("Native")]
[Parallelizable(ParallelScope.Children)]
internal sealed class AttachedApiTests
{
    private static readonly Dictionary<string, Action<LyingApiProxy>> Lies = new()
    {
        ["cached lists"] = static proxy =>
        {
            string? first = null;
            proxy.ReplaceList = list => Has(list, "chaos") && !Has(list, "last")
                ? JsonNode.Parse(first ??= list.ToJsonString())!
                : list;
        },
        ["ignored conditions"] = static proxy =>
            proxy.EditUpdate = static map => map["metadata"]!.AsObject().Remove("resourceVersion"),
        ["lost objects"] = static proxy => proxy.ReplaceList = static list =>
        {
            list["items"]!.AsArray().RemoveAll(static map => Has(map!, "kept"));
            return list;
        },
        ["repeated events"] = static proxy => proxy.ReplaceEvent = static each => [each, each],
        ["dropped events"] = static proxy =>
            proxy.ReplaceEvent = static each => Has(each, "MODIFIED") || Has(each, "BOOKMARK") ? [] : [each],
        ["silent watches"] = static proxy => proxy.ReplaceEvent = static _ => [],
        ["early bookmarks"] = static proxy => proxy.ReplaceEvent = static each =>
            [new JsonObject { ["type"] = "BOOKMARK", ["object"] = each["object"]!.DeepClone() }, each],
    };

    private string _folder = null!;
    private SupervisedProcess _server = null!;
    private HttpClient _api = null!;

    [OneTimeSetUp]
    public async Task StartServerAsync()
    {
        _folder = Directory.CreateTempSubdirectory("keelson-chaos-").FullName;
        string[] words = ["up", $"--data-dir={_folder}/data", "--api-port=0", "--simulated-nodes=0"];
        _server = new SupervisedProcess("keelson", $"{_folder}/log", () => [.. ChaosRunTests.Program[..^1], .. words]);
        _server.Start();
        await Polling.UntilAsync("it is ready", _ => Task.FromResult(_server.HasLoggedReady || _server.HasExited));
        _server.RequireRunning();
        (Uri url, HttpMessageHandler handler) = AttachedApi.Connect($"{_folder}/data/admin.kubeconfig", null);
        _api = new HttpClient(handler) { BaseAddress = url };
    }

    [OneTimeTearDown]
    public void StopServer()
    {
        _server.Dispose();
        _api?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [TestCase("cached lists", Guarantee.Linearizable, "older than")]
    [TestCase("ignored conditions", Guarantee.Transactions, "condition did not hold")]
    [TestCase("lost objects", Guarantee.NothingLost, "has lost")]
    [TestCase("repeated events", Guarantee.WatchOrder, "repeated")]
    [TestCase("dropped events", Guarantee.WatchCompleteness, "skipped")]
    [TestCase("silent watches", Guarantee.WatchCompleteness, "did not deliver")]
    [TestCase("early bookmarks", Guarantee.Progress, "a watch")]
    public async Task Error_Planted_ViolatesItsGuarantee_AndNoOther(string lie, Guarantee broken, string summary)
    {
        ToolRun run = await ToolRun.UntilViolatedAsync(async () =>
        {
            await using var proxy = new LyingApiProxy(_api);
            Lies[lie](proxy);
            return await ToolRun.OfAsync(
                ["chaos", "--seconds=2", "--recovery-seconds=3", "--kubeconfig", await proxy.StartAsync(_folder)]);
        });

        Assert.That(run.With(GuaranteeState.Violated), Is.EqualTo([broken]));
        run.AssertViolated(broken, summary);
    }

    [Test]
    public async Task Server_Sound_IsNotBlamed_AndEachStretchRemovesTheObjectsOfTheLast()
    {
        bool hasSecond = false;
        bool hasBoth = false;
        await using var proxy = new LyingApiProxy(_api);
        proxy.ReplaceList = list =>
        {
            if (Has(list, "chaos1") && Has(list, "kept1"))
            {
                (hasSecond, hasBoth) = (true, Has(list, "kept0") || Has(list, "chaos0"));
            }

            return list;
        };

        ToolRun run = await ToolRun.OfAsync(
            new AttachedApi(await proxy.StartAsync(_folder), null),
            new() { Duration = TimeSpan.FromSeconds(5), CallsPerStretch = 1 });

        Assert.That(run.Report!.Errors, Is.Empty);
        Assert.That(run.With(GuaranteeState.Violated), Is.Empty);
        Assert.That(run.With(GuaranteeState.Held), Is.SupersetOf([Guarantee.Linearizable, Guarantee.WatchOrder]));
        Assert.That((hasSecond, hasBoth), Is.EqualTo((true, false)));
    }

    /// <summary>Whether a name or a text in the message begins with the word.</summary>
    private static bool Has(JsonNode message, string word) =>
        message.ToJsonString().Contains($"\"{word}", StringComparison.Ordinal);
}
