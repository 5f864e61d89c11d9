using Keelson.Chaos.Checking;
using Keelson.Chaos.Reporting;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: the tool refuses what is unclear, and its report is right and keeps secrets.</summary>
internal sealed class ReportTests
{
    [TestCase("chaos")]
    [TestCase("bench")]
    [TestCase("chaos --server true")]
    [TestCase("chaos --server a=true --compact")]
    [TestCase("chaos --server a=true --clients 0")]
    [TestCase("bench dance --server a=true")]
    [TestCase("chaos --endpoints URL --server a=true")]
    [TestCase("chaos --endpoints URL --fault Kill")]
    [TestCase("chaos --endpoints URL --inject stop true")]
    [TestCase("chaos --endpoints URL --user name:password")]
    [TestCase("bench compaction --endpoints URL")]
    public async Task Command_Unclear_IsRefusedBeforeAnyCall(string line)
    {
        using var server = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        server.Start();

        ToolRun run = await ToolRun.OfAsync(
            line.Replace("URL", $"http://{server.LocalEndpoint}", StringComparison.Ordinal).Split(' '));

        Assert.That((run.Code, run.Files, server.Pending()), Is.EqualTo((2, "", false)));
    }

    [Test]
    public async Task Server_ThatDoesNotStart_LeavesAReport_WithoutItsPasswords()
    {
        ToolRun run = await ToolRun.OfAsync(
            ["bench", "--server", "a=echo --db=sql://me:hunter2@db --password hunter2 MY_TOKEN=hunter2"]);

        Assert.That(run.Report!.Errors.Single(), Does.StartWith("a ended before it was ready"));
        Assert.That(run.Files, Does.Contain("<h1>Failed run").And.Contain("me:***@db").And.Not.Contain("hunter2"));
    }

    [Test]
    public void Totals_OfManyStretches_CountEveryCall_AndKeepNone()
    {
        var totals = new ChaosTotals();
        WeakReference[] calls = [.. Enumerable.Range(1, 500).Select(AddStretch)];
        GC.Collect();

        ChaosRecord run = totals.ToRecord("", []);
        Assert.That(calls.SkipLast(1).Any(static call => call.IsAlive), Is.False);
        Assert.That(run.Guarantees[0], Is.EqualTo(new GuaranteeResult(Guarantee.Leases, GuaranteeState.Held, "500 x")));
        Assert.That(run.Violations.Select(static each => each.Summary), Is.EqualTo(["1", "2", "3"]));
        Assert.That(run.Seconds, Is.EqualTo(500 * 60).Within(2).Percent);
        Assert.That(run.Members[0].All.MedianMillis, Is.EqualTo(250).Within(1).Percent);
        Assert.That(run.Members[0].Buckets.Select(static each => each.MaxMillis), Is.Ordered.And.All.Positive);
        Assert.That(run.Members[0].Buckets, Has.Count.InRange(60, 120));

        WeakReference AddStretch(int minute)
        {
            var began = TimeSpan.FromMinutes(minute);
            var findings = new Findings { Anomalies = { Anomaly.Of(Guarantee.Locks, $"{minute}") } };
            findings.Calls.Add(new CallSpan("a", began, began + TimeSpan.FromMilliseconds(minute), true, ""));
            findings.Cover(Guarantee.Leases, null, (1, 10, "x"));
            totals.Add(findings, []);
            return new WeakReference(findings.Calls[0]);
        }
    }

    [Test]
    public void Pause_ThatBeginsDuringAFault_CountsToItsEnd_OrToTheNextFault()
    {
        var findings = new Findings();
        findings.Calls.AddRange(new (string At, int Time)[] { ("a", 1), ("a", 11), ("a", 15), ("b", 17), ("a", 40) }
            .Select(static write => new CallSpan(write.At, default, TimeSpan.FromSeconds(write.Time), true, "")));

        FaultRecord[] faults = [new("Kill", "", ["a"], 10) { To = 12, Until = 13 }, new("Kill", "", ["b"], 16)];
        FaultRecord fault = ChaosRecord.Of("", findings, faults, []).Faults[0];

        Assert.That((fault.Pause, fault.PauseOfOthers), Is.EqualTo((4.0, 6.0)));
    }
}
