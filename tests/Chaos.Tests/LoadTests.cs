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
