using System.Globalization;
using Keelson.Controllers.Autoscalers;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.CoreV1;
using Scale = Keelson.Objects.AutoscalingV1.Scale;

namespace Keelson.Controllers.Tests.Autoscalers;

/// <summary>
/// An autoscaler with its target, whose pods request 100m each. It wants them half used, and 1 to 10.
/// </summary>
internal sealed class ScaledWeb
{
    private static readonly AutoscalerOptions Options = new();

    private ScaleHistory _history = ScaleHistory.Empty;

    public ScaledWeb(int replicas, Action<HorizontalPodAutoscalerSpec>? change = null)
    {
        Replicas = replicas;
        Autoscaler.Spec.MaxReplicas = 10;
        Autoscaler.Spec.Metrics = [Cpu(new MetricTarget { Type = "Utilization", AverageUtilization = 50 })];
        change?.Invoke(Autoscaler.Spec);
        ObjectDefaults.Apply(Autoscaler);
    }

    public HorizontalPodAutoscaler Autoscaler { get; private set; } = new() { Metadata = Samples.Meta("auto") };

    public int Replicas { get; set; }

    public DateTimeOffset Now { get; private set; } = Samples.Now;

    public IReadOnlyList<ObjectKey> Rivals { get; init; } = [];

    /// <summary>The writes to the target get lost.</summary>
    public bool IsStuck { get; set; }

    /// <summary>The reasons of the conditions.</summary>
    public string Reasons =>
        string.Join(' ', Autoscaler.Status.Conditions!.Select(static condition => condition.Reason));

    public static MetricSpec Cpu(MetricTarget target) =>
        new() { Type = "Resource", Resource = new() { Name = "cpu", Target = target } };

    /// <summary>One look, whose writes are made, and then the time until the next.</summary>
    /// <param name="pods">
    /// A word for each: the millicores that it uses, "-" for none reported, or a state with a colon before them.
    /// </param>
    /// <param name="others">For the metrics that are not of the processors.</param>
    public Plan Reconcile(string pods, params MetricReading[] others)
    {
        string[][] words =
            [.. pods.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static item => item.Split(':'))];
        var cpu = new MetricReading
        {
            Pods = words.Index().Where(static entry => entry.Item[^1] != "-").ToDictionary(
                static entry => $"web-{entry.Index}",
                entry => new PodSample(long.Parse(entry.Item[^1], CultureInfo.InvariantCulture), Now.AddSeconds(-15))),
        };
        var scale =
            new Scale { Spec = { Replicas = Replicas }, Status = { Replicas = words.Length, Selector = "app=web" } };
        var measured = new Measurement(Samples.Deployment(Replicas), scale)
        {
            Metrics = Autoscaler.Spec.Metrics![0].Resource is null ? others : [cpu, .. others],
        };
        var planner = new AutoscalerPlan(Autoscaler, _history, Options, Now);
        Plan plan = planner.Of(measured, new ScaledPods(scale, [.. words.Select(PodOf)]) { Overlapping = Rivals });
        _history = planner.History;
        if (!IsStuck)
        {
            Replicas = plan.Writes.OfType<Write.Scale>().SingleOrDefault()?.Replicas ?? Replicas;
        }

        Autoscaler = plan.Writes.Select(static write => write.Target).OfType<HorizontalPodAutoscaler>()
            .SingleOrDefault()
            ?? Autoscaler;
        Now += plan.RequeueAfter!.Value;
        return plan;
    }

    /// <summary>The same with a load, in millicores, that all pods share evenly.</summary>
    public Plan Reconcile(int load) => Reconcile(string.Join(' ', Enumerable.Repeat(load / Replicas, Replicas)));

    private Pod PodOf(string[] word, int index)
    {
        string state = word.Length > 1 ? word[0] : "ready";
        Pod pod = Samples.Pod($"web-{index}", state: state is "new" or "never" or "sick" ? "ready" : state);
        pod.Spec.Containers =
            [new() { Name = "main", Resources = { Requests = new() { ["cpu"] = Quantity.Parse("100m") } } }];
        pod.Status.StartTime = state == "new" ? Now.AddSeconds(-20) : Samples.Now.AddHours(-1);
        if (state is "new" or "never" or "sick")
        {
            PodCondition ready = pod.Status.Conditions![0];
            ready.Status = state == "new" ? "True" : "False";
            ready.LastTransitionTime = state == "never" ? pod.Status.StartTime : Now.AddSeconds(-5);
        }

        return pod;
    }
}
