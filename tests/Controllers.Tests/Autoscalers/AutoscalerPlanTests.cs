using Keelson.Controllers.Autoscalers;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AutoscalingV2;

namespace Keelson.Controllers.Tests.Autoscalers;

/// <summary>Goal: an autoscaler asks for the number of pods that upstream's would, and says why.</summary>
public sealed class AutoscalerPlanTests
{
    [TestCase("53 53", 3)]
    [TestCase("30 30 30", 3)]
    public void Tolerance_OfTheAutoscaler_HoldsInItsDirection(string pods, int expected)
    {
        var web = new ScaledWeb(pods.Split(' ').Length, static spec => spec.Behavior = new()
        {
            ScaleUp = new() { Tolerance = Quantity.Parse("0.01") },
            ScaleDown = new() { Tolerance = Quantity.Parse("0.5"), StabilizationWindowSeconds = 0 },
        });
        web.Reconcile(pods);
        Assert.That(web.Replicas, Is.EqualTo(expected));
    }

    [TestCase("50 50", 2)]
    [TestCase("55 55", 2, TestName = "Within the tolerance")]
    [TestCase("56 56", 3)]
    [TestCase("10 10 10 10", 1)]
    [TestCase("100 100 -", 4, TestName = "A pod without a value is idle on the way up")]
    [TestCase("60 - -", 3, TestName = "A pod without a value does not turn the direction")]
    [TestCase("0 0 0 -", 2, TestName = "A pod without a value is fully used on the way down")]
    [TestCase("100 Pending:-", 2, TestName = "A pod that is coming takes its share")]
    [TestCase("50 new:900", 2, TestName = "A pod's start is no load")]
    [TestCase("50 never:900", 2, TestName = "Nor is a pod that was never ready")]
    [TestCase("50 sick:150", 4, TestName = "A pod that has stopped being ready counts")]
    [TestCase("50 50 ending:900 Failed:900", 4, TestName = "Pods that end do not count")]
    public void Replicas_FollowTheUseOfProcessors(string pods, int expected)
    {
        var web = new ScaledWeb(pods.Split(' ').Length, static spec => spec.Behavior = Window(0));
        web.Reconcile(pods);
        Assert.That(web.Replicas, Is.EqualTo(expected));
    }

    [TestCase(0, 0, "SucceededGetScale ScalingDisabled")]
    [TestCase(1, 2, "SucceededRescale")]
    [TestCase(12, 10, "SucceededRescale")]
    public void Target_OutsideTheBounds_NeedsNoMetric(int replicas, int expected, string reasons)
    {
        var web = new ScaledWeb(replicas, static spec => spec.MinReplicas = 2);
        web.Reconcile("");
        Assert.That((web.Replicas, web.Reasons), Is.EqualTo((expected, reasons)));
    }

    [TestCase("External", "Value", 3000, 6, "3")]
    [TestCase("External", "AverageValue", 5000, 5, "2500m")]
    [TestCase("Object", "Value", 1050, 2, "1050m")]
    [TestCase("Object", "AverageValue", 2100, 2, "1050m")]
    [TestCase("External", "AverageValue", long.MaxValue, 6, "4611686018427387904m")]
    public void OneValue_IsComparedWithItsTarget(string type, string target, long milli, int expected, string shown)
    {
        var web = new ScaledWeb(2, spec => (spec.Metrics, spec.Behavior) = ([Queue(type, target)], Window(0)));
        web.Reconcile("- -", new MetricReading { Milli = milli });
        MetricStatus status = web.Autoscaler.Status.CurrentMetrics![0];
        MetricValueStatus current = status.External?.Current ?? status.Object!.Current;
        Assert.That((web.Replicas, $"{current.Value ?? current.AverageValue}"), Is.EqualTo((expected, shown)));
    }

    [TestCase("100 100", 4, "SucceededRescale ValidMetricFound DesiredWithinRange")]
    [TestCase("10 10", 2, "SucceededGetScale FailedGetExternalMetric")]
    public void MissingMetric_LetsPodsCome_ButNotGo(string pods, int expected, string reasons)
    {
        var web = new ScaledWeb(2, static spec => spec.Metrics!.Add(Queue("External", "Value")));
        Plan plan = web.Reconcile(pods, MetricReading.Failed("no adapter"));
        Assert.That((web.Replicas, web.Reasons), Is.EqualTo((expected, reasons)));
        Assert.That(
            PlanText.EventsOf(plan),
            Has.Member("Warning FailedGetExternalMetric unable to get external metric queue: no adapter"));
    }

    [Test]
    public void TwoAutoscalers_OfTheSamePods_BothRest()
    {
        var web = new ScaledWeb(2) { Rivals = [new ObjectKey("default", "other")] };
        web.Reconcile("100 100");
        Assert.That(web.Replicas, Is.EqualTo(2));
        Assert.That(
            web.Autoscaler.Status.Conditions![1].Message,
            Is.EqualTo("pods by selector app=web are controlled by multiple HPAs: [default/auto default/other]"));
    }

    [Test]
    public void LowerLoad_TakesPodsAway_OnlyAfterFiveMinutes_AlsoAfterAStart()
    {
        var web = new ScaledWeb(8);
        Assert.That(Sizes(web, load: 100, looks: 22), Is.EqualTo("2 at 300"));
    }

    [Test]
    public void HigherLoad_WithoutABehavior_DoublesInEachInterval()
    {
        var web = new ScaledWeb(1);
        Assert.That(Sizes(web, load: 5000, looks: 8), Is.EqualTo("4 at 0, 8 at 15, 10 at 30"));
        Assert.That(web.Reasons, Is.EqualTo("ReadyForNewScale ValidMetricFound TooManyReplicas"));
    }

    [Test]
    public void OneReading_TakesPodsAway_OnlyOnceInAnInterval()
    {
        var web = new ScaledWeb(10, static spec => spec.Behavior = Window(0));
        Assert.That(
            Sizes(web, looks: 4, () => web.Reconcile(string.Join(' ', Enumerable.Repeat(25, web.Replicas)))),
            Is.EqualTo("5 at 0, 3 at 15"));
    }

    [Test]
    public void Value_ThatLagsBehindNewPods_AddsNoMore_NowOrLater()
    {
        var web = new ScaledWeb(2, static spec => spec.Metrics = [Queue("External", "Value")]);
        Plan Look() => web.Reconcile(
            string.Join(' ', Enumerable.Repeat("-", web.Replicas)),
            new MetricReading { Milli = web.Now < Samples.Now.AddSeconds(10) ? 1500 : 1000 });
        Assert.That(Sizes(web, looks: 5, Look), Is.EqualTo("3 at 0"));
    }

    [TestCase("Max", "5 at 0, 8 at 60, 10 at 120")]
    [TestCase("Min", "3 at 0, 5 at 60, 8 at 120")]
    [TestCase("Disabled", "")]
    public void Policies_LimitTheGrowthInEachPeriod(string choice, string sizes)
    {
        var web = new ScaledWeb(2, spec => spec.Behavior = new() { ScaleUp = Rules(choice, pods: 3, percent: 50) });
        Assert.That(Sizes(web, load: 5000, looks: 12), Is.EqualTo(sizes));
    }

    [Test]
    public void Change_ThatWasNotMade_DoesNotUseUpThePeriod()
    {
        var web =
            new ScaledWeb(2, static spec => spec.Behavior = new() { ScaleUp = Rules("Max", 3, 50) }) { IsStuck = true };
        Plan plan = web.Reconcile(5000);
        web.IsStuck = false;
        web.Reconcile(5000);

        Assert.That(web.Replicas, Is.EqualTo(5));
        Plan instead = plan.WhenRefused!(new ApiException(new() { Message = "no" }));
        HorizontalPodAutoscalerStatus status = ((HorizontalPodAutoscaler)instead.Writes.Single().Target).Status;
        Assert.That(
            (status.Conditions![0].Reason, status.LastScaleTime),
            Is.EqualTo(("FailedUpdateScale", (DateTimeOffset?)null)));
    }

    [Test]
    public void AnyLoad_KeepsBoundsAndRates_AndASteadyOneEndsAllWrites([Range(1, 40)] int seed)
    {
        var random = new Random(seed);
        int step = random.Next(1, 4);
        var web = new ScaledWeb(random.Next(2, 11), spec => (spec.MinReplicas, spec.Behavior) = (2, new()
        {
            ScaleUp = Rules("Min", step, random.Next(10, 200), random.Next(60)),
            ScaleDown = Rules("Min", step, random.Next(20, 100), random.Next(200)),
        }));
        List<(DateTimeOffset At, int Size)> sizes = [(DateTimeOffset.MinValue, web.Replicas)];
        int load = 0;
        for (int look = 0; look < 200; look++)
        {
            if (look < 120 && random.Next(6) == 0)
            {
                load = random.Next(800);
            }

            (DateTimeOffset now, int before) = (web.Now, web.Replicas);
            web.Reconcile(load);
            int minuteAgo = sizes.FindLast(size => size.At <= now.AddMinutes(-1)).Size;
            Assert.That(Math.Sign(web.Replicas - before) * (web.Replicas - minuteAgo), Is.AtMost(step));
            Assert.That(web.Replicas, Is.InRange(2, 10));
            sizes.Add((now, web.Replicas));
        }

        Assert.That(web.Reconcile(load).Writes, Is.Empty);
    }

    private static string Sizes(ScaledWeb web, int load, int looks) => Sizes(web, looks, () => web.Reconcile(load));

    /// <summary>Each change, with its second.</summary>
    private static string Sizes(ScaledWeb web, int looks, Func<Plan> reconcile) => string.Join(
        ", ",
        from look in Enumerable.Range(0, looks)
        let second = (web.Now - Samples.Now).TotalSeconds
        from change in reconcile().Writes.OfType<Write.Scale>()
        select $"{change.Replicas} at {second}");

    private static HorizontalPodAutoscalerBehavior Window(int seconds) =>
        new() { ScaleDown = new() { StabilizationWindowSeconds = seconds } };

    private static HPAScalingRules Rules(string choice, int pods, int percent, int window = 0) => new()
    {
        SelectPolicy = choice,
        StabilizationWindowSeconds = window,
        Policies =
        [
            new() { Type = "Pods", Value = pods, PeriodSeconds = 60 },
            new() { Type = "Percent", Value = percent, PeriodSeconds = 60 },
        ],
    };

    /// <summary>Its target is 1.</summary>
    private static MetricSpec Queue(string type, string form)
    {
        var target = form == "Value"
            ? new MetricTarget { Type = form, Value = Quantity.Of(1) }
            : new MetricTarget { Type = form, AverageValue = Quantity.Of(1) };
        return type == "External"
            ? new() { Type = type, External = new() { Metric = { Name = "queue" }, Target = target } }
            : new() { Type = type, Object = new() { Metric = { Name = "queue" }, Target = target } };
    }
}
