using System.Net;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Authorization.Bootstrap;
using Keelson.Objects;
using Keelson.Objects.RbacV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>Goal: the default roles exist from the first request on, and are restored after damage.</summary>
public sealed class BootstrapTests
{
    private const string Rbac = "/apis/rbac.authorization.k8s.io/v1";

    [Test]
    public async Task FirstStart_WritesAllRoles()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        JsonArray roles = (await server.SendAsync(HttpMethod.Get, $"{Rbac}/clusterroles")).Body["items"]!.AsArray();
        Dictionary<string, JsonNode> byName =
            roles.ToDictionary(role => (string)role!["metadata"]!["name"]!, role => role!);
        Assert.Multiple(() =>
        {
            Assert.That(
                byName, Has.Count.EqualTo(BootstrapText.Load(FeatureSet.Newest).OfType<ClusterRole>().Count()));
            // A controller fills the other three.
            Assert.That(
                byName.Where(role => role.Value["rules"] is not JsonArray { Count: > 0 }).Select(role => role.Key),
                Is.EquivalentTo(new[] { "admin", "edit", "view" }));
        });
    }

    [Test]
    public void Files_NameEachObjectOnce()
    {
        IReadOnlyList<KubernetesObject> all = BootstrapText.Load(FeatureSet.Newest);
        Assert.That(all.Select(value => (value.Kind, value.Metadata.Namespace, value.Metadata.Name)), Is.Unique);
    }

    // Since Kubernetes 1.34; kubernetes, pull request 132178.
    [Test]
    public void Monitoring_MayReadTheMetricsOfNodes()
    {
        ClusterRole role = BootstrapText.Load(FeatureSet.Newest).OfType<ClusterRole>()
            .Single(role => role.Metadata.Name == "system:monitoring");
        Assert.That(role.Rules!.Select(ApiServer.Authorization.Rbac.RuleText.Of), Does.Contain(
            """{APIGroups:[""], Resources:["nodes/metrics"], Verbs:["get"]}"""));
    }

    // The syntax of the role files, spelled out once.
    [Test]
    public void Parse_Role_SaysWhatItsLinesSay()
    {
        IReadOnlyList<KubernetesObject> all = BootstrapText.Parse("""
            controller mender
              get,list core,apps: pods pods/log named a b
              get urls: /healthz
            """.Split('\n'));
        var role = (ClusterRole)all[0];
        var binding = (ClusterRoleBinding)all[1];
        Assert.Multiple(() =>
        {
            Assert.That(role.Metadata.Name, Is.EqualTo("system:controller:mender"));
            Assert.That(role.Rules!.Select(ApiServer.Authorization.Rbac.RuleText.Of), Is.EqualTo(new[]
            {
                """{APIGroups:["" "apps"], Resources:["pods" "pods/log"], """
                + """ResourceNames:["a" "b"], Verbs:["get" "list"]}""",
                """{NonResourceURLs:["/healthz"], Verbs:["get"]}""",
            }));
            Assert.That(binding.RoleRef.Name, Is.EqualTo(role.Metadata.Name));
            Assert.That(binding.Subjects!.Select(
                subject => (subject.Kind, subject.Namespace, subject.Name)), Is.EqualTo(new[]
            {
                ("ServiceAccount", "kube-system", "mender"),
            }));
        });
    }

    [Test]
    public void Merge_BringsBackWhatIsMissing_AndKeepsWhatWasAdded()
    {
        var found = (ClusterRole)One("clusterrole r\n get core: pods\n get core: nodes");
        var merged = (ClusterRole)BootstrapMerge.Apply(found, One("clusterrole r\n get,list core: pods"));
        Assert.That(merged.Rules!.Select(ApiServer.Authorization.Rbac.RuleText.Of), Is.EqualTo(new[]
        {
            """{APIGroups:[""], Resources:["pods"], Verbs:["get"]}""",
            """{APIGroups:[""], Resources:["nodes"], Verbs:["get"]}""",
            """{APIGroups:[""], Resources:["pods"], Verbs:["get" "list"]}""",
        }));
    }

    [Test]
    public void Merge_OfABinding_BringsBackItsSubjects()
    {
        KubernetesObject found = BootstrapText.Parse(["clusterrole r", "to user:a user:b"])[1];
        KubernetesObject expected = BootstrapText.Parse(["clusterrole r", "to user:b group:c"])[1];
        var merged = (ClusterRoleBinding)BootstrapMerge.Apply(found, expected);
        Assert.That(merged.Subjects!.Select(subject => subject.Name), Is.EqualTo(new[] { "a", "b", "c" }));
    }

    [Test]
    public void Merge_OfWhatAnOperatorKeeps_ChangesNothing()
    {
        KubernetesObject found = One("clusterrole r");
        found.Metadata.Annotations![BootstrapMerge.AutoUpdate] = "false";
        Assert.That(BootstrapMerge.Apply(found, One("clusterrole r\n get core: pods")).DeepEquals(found));
    }

    // At the next start one role has no rules and one binding has another role.
    [Test]
    public async Task NextStart_MendsWhatWasBroken()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        await server.SendAsync(
            HttpMethod.Put, $"{Rbac}/clusterroles/system:discovery", """{"metadata":{"name":"system:discovery"}}""");
        const string Binding = $"{Rbac}/clusterrolebindings/system:basic-user";
        await server.SendAsync(HttpMethod.Delete, Binding);
        await server.SendAsync(HttpMethod.Post, $"{Rbac}/clusterrolebindings", """
            {
              "metadata":{"name":"system:basic-user"},
              "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"cluster-admin"}
            }
            """);
        DirectoryInfo directory = Directory.CreateTempSubdirectory("keelson-api-");
        var options = new ApiServerOptions
        {
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Certificates = server.Certificates,
            DataDirectory = directory.FullName,
        };
        await (await ApiServerNode.StartAsync(options, server.Store, NullLogger.Instance)).DisposeAsync();
        directory.Delete(recursive: true);
        (_, JsonNode role) = await server.SendAsync(HttpMethod.Get, $"{Rbac}/clusterroles/system:discovery");
        (_, JsonNode binding) = await server.SendAsync(HttpMethod.Get, Binding);
        Assert.That(role["rules"]!.AsArray(), Has.Count.EqualTo(1));
        Assert.That((string?)binding["roleRef"]!["name"], Is.EqualTo("system:basic-user"));
    }

    private static KubernetesObject One(string text) => BootstrapText.Parse(text.Split('\n'))[0];
}
