using System.Net;
using System.Text;
using Keelson.Client.Connections;
using Keelson.Controllers.Autoscalers;
using Keelson.Objects.AppsV1;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Autoscalers;

/// <summary>
/// Goal: metrics are asked for where adapters have them, and whatever comes back is a value or a fault.
/// </summary>
public sealed class MetricsReaderTests
{
    private const string Custom = "/apis/custom.metrics.k8s.io/v1beta1/namespaces/dock";
    private const string Values = """{"items":[{"describedObject":{"name":"a"},"metricName":"m","value":"2"}]}""";
    private const string Usage = """
        {"items":[{"metadata":{"name":"a"},"timestamp":"2030-01-01T00:00:00Z","window":"1m2.5s","containers":[
          {"name":"main","usage":{"cpu":"1500000n"}},{"name":"side","usage":{"cpu":"5m"}}]},
         {"metadata":{"name":"b"},"window":"1s","containers":[{"name":"side","usage":{"memory":"1Ki"}}]}]}
        """;

    [TestCase("""{"type":"Resource","resource":{"name":"cpu"}}""",
        "/apis/metrics.k8s.io/v1beta1/namespaces/dock/pods?labelSelector=app%3Dweb", Usage, "0 a=7")]
    [TestCase("""{"type":"ContainerResource","containerResource":{"name":"cpu","container":"main"}}""",
        "/apis/metrics.k8s.io/v1beta1/namespaces/dock/pods?labelSelector=app%3Dweb", Usage, "0 a=2")]
    [TestCase("""{"type":"Pods","pods":{"metric":{"name":"m","selector":{"matchLabels":{"k":"v"}}}}}""",
        $"{Custom}/pods/*/m?labelSelector=app%3Dweb&metricLabelSelector=k%3Dv", Values, "2000 a=2000")]
    [TestCase("""
        {"type":"Object","object":{"metric":{"name":"m"},
         "describedObject":{"apiVersion":"apps/v1","kind":"Deployment","name":"a"}}}
        """, $"{Custom}/deployments.apps/a/m?labelSelector=&metricLabelSelector=", Values, "2000 a=2000")]
    [TestCase("""{"type":"Object","object":{"metric":{"name":"m"},"describedObject":{"kind":"Namespace"}}}""",
        $"{Custom}/metrics/m?labelSelector=&metricLabelSelector=", Values, "2000 a=2000")]
    [TestCase("""{"type":"External","external":{"metric":{"name":"m"}}}""",
        "/apis/external.metrics.k8s.io/v1beta1/namespaces/dock/m?labelSelector=",
        """{"items":[{"value":"2"},{"value":"500m"}]}""", "2500 ")]
    public async Task Metric_IsReadFromItsApi(string metric, string path, string response, string expected)
    {
        MetricReading reading = await ReadAsync(metric, asked => asked == path ? response : null);
        Assert.That(reading.Error, Is.Null);
        Assert.That(
            $"{reading.Milli} {string.Join(' ', reading.Pods.Select(static pair => $"{pair.Key}={pair.Value.Milli}"))}",
            Is.EqualTo(expected));
    }

    [TestCase(null, "unable to fetch metrics from external metrics API: the server could not find")]
    [TestCase("{}", "no metrics returned from external metrics API")]
    [TestCase("<html>", "unable to fetch metrics from external metrics API: ")]
    [TestCase("""{"items":[{"value":"many"}]}""", "unable to fetch metrics from external metrics API: ")]
    [TestCase("""{"kind":"Status"}""", "unable to fetch metrics from external metrics API: ")]
    public async Task Answer_WithoutAValue_IsAFault(string? response, string error)
    {
        MetricReading reading =
            await ReadAsync("""{"type":"External","external":{"metric":{"name":"m"}}}""", _ => response);
        Assert.That(reading.Error, Does.StartWith(error));
    }

    private static async Task<MetricReading> ReadAsync(string metric, Func<string, string?> responseTo)
    {
        var autoscaler =
            (HorizontalPodAutoscaler)ObjectJson.Read(HorizontalPodAutoscaler.Definition, Encoding.UTF8.GetBytes($$"""
            {"spec":{"scaleTargetRef":{"apiVersion":"apps/v1","kind":"Deployment","name":"web"},"maxReplicas":5,
             "metrics":[{{metric}}] } }
            """));
        using var server = new Adapter(responseTo);
        var client = new ApiClient(HttpConnection.Over(server, new Uri("https://server"), "test", TimeProvider.System));
        var reader =
            new MetricsReader(client, [Deployment.Definition, Namespace.Definition], "dock", TimeProvider.System);
        return (await reader.ReadAsync(autoscaler.Spec, CancellationToken.None)).Metrics.Single();
    }

    private sealed class Adapter(Func<string, string?> responseTo) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            string? response = request.RequestUri!.PathAndQuery switch
            {
                "/apis/apps/v1/namespaces/dock/deployments/web/scale" =>
                    """{"spec":{"replicas":1},"status":{"selector":"app=web"}}""",
                "/apis/custom.metrics.k8s.io" => """{"versions":[{"version":"v9"},{"version":"v1beta1"}]}""",
                var other => responseTo(other),
            };
            return Task.FromResult(new HttpResponseMessage(
                response is null ? HttpStatusCode.NotFound : HttpStatusCode.OK)
            {
                Content = new StringContent(response ?? "404 page not found"),
            });
        }
    }
}
