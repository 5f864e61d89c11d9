using Keelson.Bench.Load.Commands;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Workloads;
using Keelson.Chaos.Clients;
using Keelson.Simulation.Model;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: the load harms no store, and one stall does not end it.</summary>
internal sealed class LoadTests
{
    /// <summary>Such a read can fail, and then makes the members of etcd diverge.</summary>
    [Test]
    public void Transactions_NeverReadAtARevision()
    {
        var traffic = new Traffic(client: 0, seed: 1, first: 5, new Stretch(0, static () => true));

        IEnumerable<Operation> inner = Enumerable.Range(0, 10_000).SelectMany(_ => Within(traffic.Next()));

        Assert.That(inner.OfType<Operation.Range>().Select(static read => read.Revision).Distinct(), Is.EqualTo([0L]));

        static IEnumerable<Operation> Within(Operation request) => request is Operation.Txn txn
            ? txn.Success.Concat(txn.Failure).SelectMany(static each => Within(each).Append(each))
            : [];
    }

    [Test]
    public async Task Curve_WithOneLateRound_GoesOnToTheServersLimit()
    {
        var settings = new Settings();
        var command = new System.CommandLine.Command("bench");
        settings.AddTo(command);
        Values values = settings.Read(command.Parse([]), [], "", new()) with { Attached = new StallingServer() };
        using var turns = new CompareCommand(values, "put");

        await turns.TraceCurveAsync();

        Assert.That(values.Results.Points.Select(static point => point.IsServed), Is.EqualTo([true, true, false]));
    }

    [TestCase(120, 0)]
    [TestCase(50, 1)]
    [TestCase(200, 1)]
    public void Control_ThatDiffersMuch_IsNamed(double control, int doubts)
    {
        CallCost[] costs =
            [new("get", "a", 100), new("get", "b", 9), new("put", "a", 900), new("get", "a-control", control)];

        Assert.That(Control.FindDoubts(costs), Has.Exactly(doubts).Items.And.All.StartWith("In get, a took 100"));
    }

    [TestCase("get", 2, 1)]
    [TestCase("put", 1, 2)]
    [Category("Native")]
    public async Task Control_RestartsItsServer_OnlyIfTheCaseDoesNot(string workload, int own, int control)
    {
        string starts = Path.GetTempFileName();
        string server = $"a=sh -c \"echo $* >>{starts}; exec {string.Join(' ', ChaosRunTests.Program)} $*\" sh";

        // A get fails if its key is missing.
        ToolRun run = await ToolRun.OfAsync(
            ["bench", workload, $"--server={server}", "--control", "--keys=100", "--rounds=1", "--seconds=0.1"]);

        string[] lines = await File.ReadAllLinesAsync(starts);
        File.Delete(starts);
        Assert.That(run.Report!.Bench.Costs.Select(static cost => cost.Server), Is.EqualTo(["a", "a-control"]));
        IEnumerable<bool> members = lines
            .Where(static line => line.Contains("--data-dir", StringComparison.Ordinal))
            .Select(static line => line.Contains("a-control", StringComparison.Ordinal));
        Assert.That(members, Is.EqualTo([.. Enumerable.Repeat(false, own), .. Enumerable.Repeat(true, control)]));
    }

    [TestCase("failover")]
    [TestCase("handover")]
    [Category("Native")]
    public async Task Control_OfAChangeOfTheLeader_IsReportedBesideIt(string scenario)
    {
        string server = $"a={string.Join(' ', ChaosRunTests.Program)}";

        ToolRun run =
            await ToolRun.OfAsync(["bench", scenario, $"--server={server}", "--control", "--keys=100", "--rounds=1"]);

        Assert.That((run.Code, run.Files.Contains("a-control", StringComparison.Ordinal)), Is.EqualTo((0, true)));
    }

    private sealed class StallingServer : ILoadTarget
    {
        private int _rounds;

        public string Name => "store";

        public Task<Measurement> MeasureAsync(WorkloadPlan plan, SessionOptions options) =>
            Task.FromResult(new Measurement
            {
                Seconds = 1,
                Operations = ++_rounds == 1 ? 1 : 1000,
                CpuSeconds = 1,
                P50Micros = 1e6,
                P99Micros = 1e6,
                P999Micros = 1e6,
                MaxMicros = 1e6,
            });
    }
}
