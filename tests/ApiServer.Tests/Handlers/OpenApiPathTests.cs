using System.Text.Json.Nodes;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Handlers.OpenApi;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>Goal: paths and operations equal Kubernetes', because client generators use them.</summary>
public sealed class OpenApiPathTests
{
    private static readonly JsonObject Paths = JsonNode.Parse(CachedDocument.Make(json => OpenApiDocument.Write(
        json,
        SpecificationVersion.Three,
        EveryKind.Recorded.Versions(),
        new(json, SpecificationVersion.Three, ["v1"])
        {
            Custom = new(SpecificationVersion.Three),
            Features = FeatureSet.Oldest,
        })).Content.Span)!["paths"]!.AsObject();

    /// <summary>Each line of the file has a path, a kind and its operations. It omits discovery and /watch/.</summary>
    [Test]
    [Category("System")]
    public void Paths_OfEveryKind_AreUpstreams()
    {
        HashSet<string> versions = [.. EveryKind.Recorded.Versions().Select(version => $"/{version.Path}/")];
        IEnumerable<string> expected = ReferenceFiles.Read("kubernetes-1.34-paths.txt").Split('\n')
            .Where(line => versions.Any(version => line.StartsWith(version, StringComparison.Ordinal)));
        IEnumerable<string> found =
            Paths.Where(path => !path.Key.EndsWith('/') && !path.Key.Contains("/watch/")).Select(Describe);
        Assert.That(found, Is.EquivalentTo(expected));
    }

    [TestCase("/api/v1/pods", "get", "listCoreV1PodForAllNamespaces")]
    [TestCase("/api/v1/namespaces/{namespace}/pods", "get", "listCoreV1NamespacedPod")]
    [TestCase("/api/v1/namespaces/{namespace}/pods", "delete", "deleteCoreV1CollectionNamespacedPod")]
    [TestCase("/api/v1/namespaces/{namespace}/pods/{name}", "get", "readCoreV1NamespacedPod")]
    [TestCase("/api/v1/namespaces/{namespace}/pods/{name}/exec", "post", "connectCoreV1PostNamespacedPodExec")]
    [TestCase("/api/v1/nodes/{name}/proxy/{path}", "put", "connectCoreV1PutNodeProxyWithPath")]
    [TestCase("/apis/apps/v1/namespaces/{namespace}/deployments/{name}/scale", "put",
        "replaceAppsV1NamespacedDeploymentScale")]
    [TestCase("/apis/rbac.authorization.k8s.io/v1/clusterroles", "post", "createRbacAuthorizationV1ClusterRole")]
    [TestCase("/api/v1/nodes/{name}/proxy", "head", "connectCoreV1HeadNodeProxy")]
    [TestCase("/api/v1/watch/pods", "get", "watchCoreV1PodListForAllNamespaces")]
    [TestCase("/api/v1/watch/namespaces/{namespace}/pods/{name}", "get", "watchCoreV1NamespacedPod")]
    [TestCase("/apis/apps/v1/", "get", "getAppsV1APIResources")]
    public void Operation_IsCalledAsUpstream(string path, string method, string name) =>
        Assert.That((string?)Paths[path]![method]!["operationId"], Is.EqualTo(name));

    [Test]
    public void OperationIds_AreUnique() =>
        Assert.That(Operations().Select(operation => (string?)operation["operationId"]), Is.Unique);

    // kubectl checks for this parameter before it sends a request.
    [Test]
    public void Patch_OfEveryKind_TakesFieldValidation()
    {
        JsonNode[] patches = [.. Operations().Where(operation => (string?)operation["x-kubernetes-action"] == "patch")];
        Assert.That(patches, Is.Not.Empty);
        Assert.That(patches, Has.All.Matches<JsonNode>(patch => patch!["parameters"]!.AsArray().Any(
            parameter => (string?)parameter?["name"] == "fieldValidation")));
    }

    private static IEnumerable<JsonNode> Operations() => Paths.SelectMany(path => path.Value!.AsObject())
        .Where(part => part.Key != "parameters").Select(part => part.Value!);

    private static string Describe(KeyValuePair<string, JsonNode?> path)
    {
        JsonNode[] operations =
            [.. path.Value!.AsObject().Where(part => part.Key != "parameters").Select(part => part.Value!)];
        JsonNode kind = operations[0]["x-kubernetes-group-version-kind"]!;
        string group = (string)kind["group"]! is { Length: > 0 } name ? name : "core";
        IEnumerable<string> actions =
            operations.Select(operation => (string)operation["x-kubernetes-action"]!).Distinct().Order();
        return $"{path.Key}\t{group}/{kind["version"]} {kind["kind"]}\t{string.Join(',', actions)}";
    }
}
