using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Keelson.Operators;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Keelson.Testing.Tests.Operators;

/// <summary>Goal: what a reconciler does shows in metrics, spans, the health check and a test's timeout.</summary>
[Category("Long")]
public sealed class DiagnosticsTests : OperatorFixture
{
    private readonly ConcurrentQueue<(string Name, double Value, string Tags)> _measured = [];

    protected override TimeSpan WaitTimeout => TimeSpan.Zero;

    [Test]
    public async Task Wait_TimedOut_ShowsTheExceptionUntilTheReconcilerSucceeds()
    {
        Script = static (_, _) => throw new InvalidOperationException("aground");
        using IHost host = await StartAsync(Describe);
        await CreateSecretAsync("one");
        await SettleAsync();
        Assert.That(
            await TimeOutAsync(),
            Does.Contain("Scripted for Secret default/one threw System.InvalidOperationException: aground")
                .And.Contain(nameof(DiagnosticsTests)));

        Script = static (_, _) => Task.FromResult(ReconcileResult.Done);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.That(await TimeOutAsync(), Does.Not.Contain("aground"));

        Task<string> TimeOutAsync() =>
            MessageOfAsync<TimeoutException>(() => Cluster.WaitForAsync<ConfigMap>("default", "one"));
    }

    [Test]
    public async Task Reconciles_EachHaveAMeasurement_AndATraceOfTheirOwn()
    {
        List<Activity> spans = [];
        Script = (_, _) =>
        {
            spans.Add(Activity.Current!);
            return Task.FromResult(spans.Count switch
            {
                1 => throw new InvalidOperationException("aground"),
                2 => throw new ApiException(new Objects.MetaV1.Status { Code = 409, Reason = "Conflict" }),
                3 => ReconcileResult.RequeueAfter(TimeSpan.FromSeconds(1)),
                _ => ReconcileResult.Done,
            });
        };
        using var tracer = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Keelson.Operators",
            Sample = static (ref _) => ActivitySamplingResult.AllData,
        };
        ActivitySource.AddActivityListener(tracer);
        using Activity start = new Activity("start").Start();
        using IHost host = await StartAsync(Describe);
        using MeterListener meters = Listen(host);
        await SettleAsync();

        await CreateSecretAsync("one");
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));

        string[] results = ["error", "conflict", "requeue", "done"];
        Assert.That(_measured.Select(it => it.Tags), Is.EqualTo(results.Select(it => $"Scripted Secret {it}")));
        Assert.That(spans.Select(static span => span.GetTagItem("keelson.operator.result")), Is.EqualTo(results));
        Assert.That(spans.Select(static span => span.TraceId), Is.Unique);
        Assert.That((spans[0].DisplayName, spans[0].StatusDescription), Is.EqualTo(("reconcile Secret", "aground")));
        Assert.That(spans[0].GetTagItem("keelson.operator.object"), Is.EqualTo("default/one"));
    }

    [Test]
    public async Task Reconciler_ThatHangs_ShowsInGauges_AndFailsTheCheck()
    {
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var released = new TaskCompletionSource<ReconcileResult>();
        Script = (_, cancellation) =>
        {
            entered.TrySetResult();
            return released.Task.WaitAsync(cancellation);
        };
        await Task.WhenAll(CreateSecretAsync("a"), CreateSecretAsync("b"), CreateSecretAsync("c"));
        using IHost host = await StartAsync(Describe, static options => options.StuckAfter = TimeSpan.Zero);
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        using MeterListener meters = Listen(host);
        await entered.Task;

        meters.RecordObservableInstruments();
        Assert.That(
            _measured.Select(static it => $"{it.Name["keelson.operator.".Length..]} {it.Value}"),
            Is.EquivalentTo(["reconcile.active 1", "queue.depth 2", "leader 1"]));
        Assert.That((await health.CheckHealthAsync()).Status, Is.EqualTo(HealthStatus.Unhealthy));

        released.SetResult(ReconcileResult.Done);
        await SettleAsync();
        Assert.That((await health.CheckHealthAsync()).Status, Is.EqualTo(HealthStatus.Healthy));
    }

    private static void Describe(OperatorBuilder builder) =>
        builder.For<Secret>().ReconcileWith<Scripted>().Services.AddHealthChecks().AddOperatorCheck();

    private MeterListener Listen(IHost host)
    {
        Meter own = host.Services.GetRequiredService<IMeterFactory>().Create("Keelson.Operators");
        var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == own)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<int>((instrument, value, tags, _) => Record(instrument, value, tags));
        listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Record(instrument, value, tags));
        listener.Start();
        return listener;
    }

    private void Record(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        _measured.Enqueue((instrument.Name, value, string.Join(' ', tags.ToArray().Select(static tag => tag.Value))));
}
