using System.Diagnostics.Metrics;
using Keelson.Machines.Checks;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Checks;
using Keelson.Rpc.Metrics;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: dashboards and scrapes get the checks' results, and cause few checks.</summary>
internal sealed class StatusSourceTests : HostFixture
{
    /// <summary>Those that start sandboxes.</summary>
    private int _checks;

    private volatile string? _error;

    [Test]
    public async Task Dashboard_GetsCheckedResultsAtOnce_AndCausesFewChecks()
    {
        _error = "no response";
        StatusSource source = CreateSource();

        for (int second = 0; second < 300; second += 5)
        {
            Assert.That((await source.ReadAsync(default)).IsHealthy, Is.False);
            Clock.Advance(TimeSpan.FromSeconds(5));
        }

        Assert.That(_checks, Is.EqualTo(1));
        _error = null;
        Clock.Advance(TimeSpan.FromHours(1));
        Assert.That((await source.ReadAsync(default)).IsHealthy, Is.True, "old results are not shown");
    }

    [Test]
    public async Task Scrapes_FollowAFault_AndStartNoSandbox()
    {
        const string Fault = "keelson_status_findings{severity=\"fault\",topic=\"DNS\"} 1";
        using var page = new ComponentMetrics(new Meter("test"), "v1.34.0");
        StatusSource source = CreateSource();
        source.AddTo(page.Meter);
        await source.ReadAsync(default);
        for (int minute = 0; minute < 60; minute++)
        {
            Clock.Advance(TimeSpan.FromMinutes(1));
            Assert.That(page.Render(), Does.Not.Contain(Fault).And.Match(@"\nkeelson_status_timestamp_seconds 1"));
        }

        _error = "no response";
        bool ShowsFault() => page.Render().Contains(Fault, StringComparison.Ordinal);
        await AdvanceUntilAsync(TimeSpan.FromSeconds(30), ShowsFault);
        _error = null;
        await AdvanceUntilAsync(TimeSpan.FromSeconds(30), () => !ShowsFault());
        Assert.That(_checks, Is.EqualTo(1));
    }

    private StatusSource CreateSource() => new(
        static () => Task.FromResult(ClusterSample.Of("m1") with { Nodes = [] }),
        (_, isFull) =>
        {
            Interlocked.Add(ref _checks, isFull ? 1 : 0);
            var node = new CheckedMachine("m1") { Results = [CheckResult.Of(CheckKinds.Dns, "", _error)] };
            return Task.FromResult<CheckFacts?>(new([], [node]));
        },
        Clock);
}
