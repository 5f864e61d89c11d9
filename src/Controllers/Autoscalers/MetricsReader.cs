using Keelson.Controllers.Kinds;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.CustomV1beta2;
using Keelson.Objects.ExternalV1beta1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.MetricsV1beta1;
using Keelson.Objects.Selection;
using Scale = Keelson.Objects.AutoscalingV1.Scale;

namespace Keelson.Controllers.Autoscalers;

/// <summary>
/// Reads the scale of an autoscaler's target, and its metrics from the three APIs that have them (kubernetes,
/// pkg/controller/podautoscaler/metrics/client.go).
/// </summary>
/// <param name="client">As the controller's user.</param>
/// <param name="kinds">All that the server has.</param>
/// <param name="ns">The autoscaler's namespace.</param>
internal sealed class MetricsReader(
    ApiClient client, IReadOnlyList<KindDescription> kinds, string ns, TimeProvider time)
{
    private const string CustomGroup = "custom.metrics.k8s.io";

    /// <summary>An adapter that hangs must not keep a worker from all other autoscalers.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    /// <exception cref="HttpRequestException">The API server cannot be reached.</exception>
    public async Task<Measurement> ReadAsync(HorizontalPodAutoscalerSpec spec, CancellationToken cancellation)
    {
        CrossVersionObjectReference named = spec.ScaleTargetRef;
        if (KindOf(named) is not { } kind)
        {
            return new Measurement(null, null, Unknown(named));
        }

        Scale scale;
        try
        {
            var request = new ApiRequest(ApiVerb.Get, kind)
            {
                Namespace = ns,
                Name = named.Name,
                Subresource = "scale",
                Answer = Scale.Definition,
            };
            scale = (Scale)await client.Connection.SendAsync(request, cancellation);
        }
        catch (ApiException refusal)
        {
            return new Measurement(null, null, refusal.Message);
        }

        string selector = scale.Status.Selector;
        IEnumerable<MetricSpec> needed =
            AutoscalerPlan.NeedsMetrics(spec, scale) && selector.Length > 0 ? spec.Metrics ?? [] : [];
        return new Measurement(KindKeys.Identity(kind, new ObjectKey(ns, named.Name), ""), scale)
        {
            Metrics = await Task.WhenAll(needed.Select(spec => ReadAsync(spec, selector, cancellation))),
        };
    }

    private static string GroupOf(CrossVersionObjectReference named) => GroupVersion.Parse(named.ApiVersion).Group;

    private static string Unknown(CrossVersionObjectReference named) =>
        $"no matches for kind \"{named.Kind}\" in group \"{GroupOf(named)}\"";

    private static string Escape(string text) => Uri.EscapeDataString(text);

    private static string TextOf(LabelSelector? selector) => Escape(LabelSelectors.Write(selector));

    private static MetricReading Empty(string api) =>
        MetricReading.Failed($"no metrics returned from {api} metrics API");

    private static Dictionary<string, PodSample> SamplesOf(
        IEnumerable<PodMetrics> all, string resource, string container)
    {
        Dictionary<string, PodSample> samples = [];
        foreach (PodMetrics pod in all)
        {
            List<ContainerMetrics> counted =
                pod.Containers?.FindAll(metrics => container.Length == 0 || metrics.Name == container) ?? [];
            if (counted.Count > 0 && counted.TrueForAll(metrics => metrics.Usage?.ContainsKey(resource) == true))
            {
                double milli = counted.Sum(metrics => (double)metrics.Usage![resource].MilliValue);
                TimeSpan end = pod.Timestamp.GetValueOrDefault() - DateTimeOffset.MinValue;
                TimeSpan window = pod.Window.ToTimeSpan();
                samples[pod.Metadata.Name] = new PodSample(
                    long.CreateSaturating(milli),
                    DateTimeOffset.MinValue + end - (window > TimeSpan.Zero && window < end ? window : default));
            }
        }

        return samples;
    }

    private KindDescription? KindOf(CrossVersionObjectReference named) =>
        kinds.FirstOrDefault(kind => kind.Name == named.Kind && kind.Group == GroupOf(named));

    private async Task<MetricReading> ReadAsync(MetricSpec spec, string selector, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, limit.Token);
        string api = spec.Type switch { "Pods" or "Object" => "custom", "External" => "external", _ => "resource" };
        try
        {
            return await (spec switch
            {
                { Type: "Resource", Resource: { } one } => ReadUsageAsync(one.Name, "", selector, either.Token),
                { Type: "ContainerResource", ContainerResource: { } one } =>
                    ReadUsageAsync(one.Name, one.Container, selector, either.Token),
                { Type: "Pods", Pods: { } one } => ReadCustomAsync("pods/*", one.Metric, selector, either.Token),
                { Type: "Object", Object: { } one } => ReadObjectAsync(one, either.Token),
                { Type: "External", External: { } one } => ReadExternalAsync(one.Metric, either.Token),
                _ => Task.FromResult(new MetricReading()),
            });
        }
        catch (Exception exception) when (exception is ApiException or ObjectFormatException or InvalidCastException
            or IOException or HttpRequestException || (
                exception is OperationCanceledException && !stop.IsCancellationRequested))
        {
            string why = exception switch
            {
                OperationCanceledException => $"no response within {RequestTimeout.TotalSeconds} seconds",
                ApiException { Reason: "", Code: 404 } => "the server could not find the requested resource",
                ApiException { Reason: "", Code: 503 } => "the server is currently unable to handle the request",
                _ => exception.Message,
            };
            return MetricReading.Failed($"unable to fetch metrics from {api} metrics API: {why}");
        }
    }

    private async Task<MetricReading> ReadUsageAsync(
        string resource, string container, string selector, CancellationToken cancellation)
    {
        ObjectList<PodMetrics> all =
            await client.ListAsync<PodMetrics>(ns, new ListOptions { LabelSelector = selector }, cancellation);
        return all.Items.Count == 0 ? Empty("resource") : new() { Pods = SamplesOf(all.Items, resource, container) };
    }

    private Task<MetricReading> ReadObjectAsync(ObjectMetricSource source, CancellationToken cancellation)
    {
        CrossVersionObjectReference named = source.DescribedObject;
        // An autoscaler may ask about no other namespace than its own.
        return KindOf(named) is not { } kind ? Task.FromResult(MetricReading.Failed(Unknown(named))) : ReadCustomAsync(
            kind is { Group: "", Name: "Namespace" } ? "metrics" : $"{KindKeys.ResourceOf(kind)}/{Escape(named.Name)}",
            source.Metric,
            "",
            cancellation);
    }

    /// <summary>Both versions of this API have the fields that are needed here under the same names.</summary>
    private async Task<MetricReading> ReadCustomAsync(
        string objects, MetricIdentifier metric, string selector, CancellationToken cancellation)
    {
        string version = await FindCustomVersionAsync(cancellation);
        string path = $"/apis/{CustomGroup}/{version}/namespaces/{ns}/{objects}/{Escape(metric.Name)}"
            + $"?labelSelector={Escape(selector)}&metricLabelSelector={TextOf(metric.Selector)}";
        List<MetricValue> all = (await GetAsync<MetricValueList>(path, cancellation)).Items ?? [];
        return all is not [var first, ..] ? Empty("custom") : new()
        {
            Milli = first.Value.MilliValue,
            Pods = all.DistinctBy(static metricValue => metricValue.DescribedObject.Name).ToDictionary(
                static metricValue => metricValue.DescribedObject.Name,
                static metricValue => new PodSample(metricValue.Value.MilliValue)),
        };
    }

    private async Task<string> FindCustomVersionAsync(CancellationToken cancellation)
    {
        try
        {
            APIGroup group = await GetAsync<APIGroup>($"/apis/{CustomGroup}", cancellation);
            return group.Versions?.Find(static discovery => discovery.Version is "v1beta1" or "v1beta2")?.Version
                ?? throw new IOException("no known available metric versions found");
        }
        catch (ApiException refusal) when (refusal.Code == 404)
        {
            throw new IOException($"no custom metrics API ({CustomGroup}) registered", refusal);
        }
    }

    private async Task<MetricReading> ReadExternalAsync(MetricIdentifier metric, CancellationToken cancellation)
    {
        string path = $"/apis/external.metrics.k8s.io/v1beta1/namespaces/{ns}/{Escape(metric.Name)}"
            + $"?labelSelector={TextOf(metric.Selector)}";
        return (await GetAsync<ExternalMetricValueList>(path, cancellation)).Items is { Count: > 0 } all
            ? new() { Milli = all.Select(static metricValue => metricValue.Value).Aggregate(Quantity.Add).MilliValue }
            : Empty("external");
    }

    private async Task<T> GetAsync<T>(string path, CancellationToken cancellation)
        where T : ApiDocument, IDescribedKind =>
        (T)await client.Connection.SendAsync(new ApiRequest(ApiVerb.Get, T.Definition) { Path = path }, cancellation);
}
