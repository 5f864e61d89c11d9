using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Tests.Requests;

/// <summary>Goal: paths are parsed exactly as by kube-apiserver, because authorization depends on them.</summary>
public sealed class RequestPathTests
{
    [TestCase("GET", "/api/v1/pods", "list", "", "pods", "", "")]
    [TestCase("GET", "/api/v1/namespaces/a/pods", "list", "a", "pods", "", "")]
    [TestCase("GET", "/api/v1/namespaces/a/pods/b", "get", "a", "pods", "b", "")]
    [TestCase("HEAD", "/api/v1/namespaces/a/pods/b", "get", "a", "pods", "b", "")]
    [TestCase("GET", "/api/v1/namespaces/a/pods/b/log", "get", "a", "pods", "b", "log")]
    [TestCase("POST", "/api/v1/namespaces/a/pods/b/eviction", "create", "a", "pods", "b", "eviction")]
    [TestCase("PUT", "/api/v1/nodes/n/status", "update", "", "nodes", "n", "status")]
    [TestCase("PATCH", "/api/v1/nodes/n", "patch", "", "nodes", "n", "")]
    [TestCase("DELETE", "/api/v1/nodes/n", "delete", "", "nodes", "n", "")]
    [TestCase("DELETE", "/api/v1/nodes", "deletecollection", "", "nodes", "", "")]
    [TestCase("GET", "/api/v1/namespaces", "list", "", "namespaces", "", "")]
    [TestCase("GET", "/api/v1/namespaces/a", "get", "a", "namespaces", "a", "")]
    [TestCase("PUT", "/api/v1/namespaces/a/finalize", "update", "a", "namespaces", "a", "finalize")]
    [TestCase("GET", "/api/v1/watch/namespaces/a/pods", "watch", "a", "pods", "", "")]
    [TestCase("GET", "/api/v1/namespaces/a/pods/b/proxy/x/y", "get", "a", "pods", "b", "proxy")]
    [TestCase("GET", "/api/v1/watch/namespaces/a/pods/b", "watch", "a", "pods", "b", "")]
    [TestCase("POST", "/api/v1/watch/namespaces/a/pods", "post", "a", "pods", "", "")]
    public void Read_ObjectPath_NamesVerbAndTarget(
        string method, string path, string verb, string space, string resource, string name, string subresource)
    {
        RequestInfo info = RequestPath.Read(method, path, isWatch: false);
        Assert.That(
            (info.IsResource, info.Verb, info.Namespace, info.Resource, info.Name, info.Subresource),
            Is.EqualTo((true, verb, space, resource, name, subresource)));
    }

    [Test]
    public void Read_GroupPath_NamesGroupAndVersion()
    {
        RequestInfo info = RequestPath.Read("GET", "/apis/apps/v1/deployments", isWatch: true);
        Assert.That((info.Group, info.Version, info.Verb), Is.EqualTo(("apps", "v1", "watch")));
    }

    [TestCase("/api/v1/namespaces/a/pods/b", true, "", "get", "b")]
    [TestCase("/api/v1/pods", false, "metadata.name=b", "list", "b")]
    [TestCase("/api/v1/pods", true, "spec.nodeName=n,metadata.name=b", "watch", "b")]
    [TestCase("/api/v1/pods", true, "metadata.name!=b", "watch", "")]
    [TestCase("/api/v1/pods", true, "metadata.name=b/c", "watch", "")]
    [TestCase("/api/v1/pods", true, "metadata.name=b,c", "watch", "")]
    public void Read_Query_NamesVerbAndObject(string path, bool isWatch, string selector, string verb, string name)
    {
        RequestInfo info = RequestPath.Read("GET", path, isWatch, selector);
        Assert.That((info.Verb, info.Name), Is.EqualTo((verb, name)));
    }

    [TestCase("/")]
    [TestCase("/version")]
    [TestCase("/api")]
    [TestCase("/api/v1")]
    [TestCase("/apis/apps")]
    [TestCase("/apis/apps/v1")]
    [TestCase("/api/v1//pods")]
    [TestCase("/api/v1/namespaces//pods")]
    [TestCase("/api/v1/namespaces/a/pods//log")]
    public void Read_OtherPath_IsADocument(string path) =>
        Assert.That(RequestPath.Read("GET", path, isWatch: false).IsResource, Is.False);
}
