using Keelson.ApiServer.Pipeline.Metrics;
using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: dashboards for kube-apiserver find their metrics.</summary>
public sealed class RequestLabelsTests
{
    [TestCase("GET", "/api/v1/namespaces/a/pods/p", "GET resource pods//v1")]
    [TestCase("GET", "/api/v1/namespaces/a/pods", "LIST namespace pods//v1")]
    [TestCase("GET", "/api/v1/pods", "LIST cluster pods//v1")]
    [TestCase("GET", "/api/v1/pods?watch=1", "WATCH cluster pods//v1")]
    [TestCase("POST", "/api/v1/namespaces/a/pods", "POST resource pods//v1")]
    [TestCase("POST", "/api/v1/namespaces/a/pods?dryRun=All", "POST resource pods//v1 All")]
    [TestCase("POST", "/api/v1/namespaces/a/pods?dryRun=Some", "POST resource pods//v1 invalid")]
    [TestCase("PUT", "/apis/apps/v1/namespaces/a/deployments/d/status", "PUT resource deployments/status/apps/v1")]
    [TestCase("PATCH", "/apis/apps/v1/namespaces/a/deployments/d", "PATCH resource deployments/apps/v1")]
    [TestCase("DELETE", "/api/v1/namespaces/a/pods", "DELETE namespace pods//v1")]
    [TestCase("POST", "/api/v1/namespaces/a/pods/p/exec", "CONNECT resource pods/exec//v1")]
    [TestCase("BREW", "/api/v1/namespaces/a/pods/p", "other resource pods//v1")]
    [TestCase("GET", "/readyz", "GET /readyz")]
    public void Of_ARequest_AreKubeApiServers(string method, string target, string expected)
    {
        RequestLabels labels = Read(method, target, "application/json");
        string resource = string.Join('/', Parts(labels.Resource, labels.Subresource));
        string place = labels.Resource.Length == 0 ? "" : $"/{labels.Group}/{labels.Version}";
        Assert.That(
            string.Join(' ', Parts(labels.Verb, labels.Scope, resource + place, labels.DryRun)), Is.EqualTo(expected));
    }

    [Test]
    public void Verb_OfAnApply_IsNoPatch()
    {
        const string One = "/api/v1/namespaces/a/pods/p";
        Assert.That(Read("PATCH", One, "application/apply-patch+yaml").Verb, Is.EqualTo("APPLY"));
    }

    private static RequestLabels Read(string method, string target, string type)
    {
        string[] parts = target.Split('?');
        HttpRequest request = new DefaultHttpContext().Request;
        request.ContentType = type;
        request.QueryString = new QueryString(parts.Length > 1 ? $"?{parts[1]}" : "");
        return RequestLabels.Of(RequestPath.Read(method, parts[0], request.Query.ContainsKey("watch")), request);
    }

    private static IEnumerable<string> Parts(params string[] parts) => parts.Where(part => part.Length > 0);
}
