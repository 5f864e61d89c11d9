using System.Text;
using Keelson.Bench.Api.Clients;

namespace Keelson.Bench.Api.Servers;

/// <summary>Creates the namespaces and the role that the measured requests need.</summary>
internal static class Policy
{
    public const string LeaseNamespace = "kube-node-lease";

    private const string Access = "/apis/rbac.authorization.k8s.io/v1";

    public static async Task WriteAsync(ApiConnection administrator)
    {
        IEnumerable<string> namespaces = Enumerable.Range(0, Pods.Namespaces).Select(index => Pods.NamespaceOf(index));
        foreach (string name in namespaces.Append(LeaseNamespace))
        {
            await CreateAsync(administrator, "/api/v1/namespaces", $$$"""{"metadata":{"name":"{{{name}}}"}}""");
            // kube-apiserver admits no pod without it, and no controller runs that would create it.
            await CreateAsync(
                administrator, $"/api/v1/namespaces/{name}/serviceaccounts", """{"metadata":{"name":"default"}}""");
        }

        await CreateAsync(administrator, $"{Access}/clusterroles", """
            {"metadata":{"name":"bench"},"rules":[
            {"apiGroups":[""],"resources":["configmaps","secrets"],"verbs":["get","list","watch"]},
            {"apiGroups":["coordination.k8s.io"],"resources":["leases"],"verbs":["*"]},
            {"apiGroups":[""],"resources":["pods","pods/status"],
            "verbs":["create","get","list","patch","update","watch"]}]}
            """);
        await CreateAsync(administrator, $"{Access}/clusterrolebindings", $$$"""
            {"metadata":{"name":"bench"},
            "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"bench"},
            "subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"{{{ApiServerPlan.User}}}"},
            {"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"{{{ApiServerPlan.Neighbour}}}"}]}
            """);
    }

    private static async Task CreateAsync(ApiConnection connection, string path, string content)
    {
        try
        {
            await connection.SendAsync(new ApiRequest("POST", path) { Body = Encoding.UTF8.GetBytes(content) });
        }
        catch (HttpRequestException failure) when (failure.StatusCode == System.Net.HttpStatusCode.Conflict)
        {
            // The server creates some of these itself.
        }
    }
}
