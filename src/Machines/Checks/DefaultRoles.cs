using Keelson.ApiServer.Authorization.Bootstrap;
using Keelson.Client;
using Keelson.NodeAgent.Checks;
using Keelson.Objects;
using Keelson.Objects.RbacV1;

namespace Keelson.Machines.Checks;

/// <summary>Looks for the roles and bindings that controllers, nodes and all users rely on.</summary>
internal static class DefaultRoles
{
    private static readonly string[] Expected =
    [
        .. from each in BootstrapText.Load(FeatureSet.Oldest)
           where each is ClusterRole or ClusterRoleBinding
           select Describe(each),
    ];

    public static async Task<CheckResult> CheckAsync(ApiClient client, CancellationToken end)
    {
        KubernetesObject[] found =
        [
            .. (await client.ListAsync<ClusterRole>("", null, end)).Items,
            .. (await client.ListAsync<ClusterRoleBinding>("", null, end)).Items,
        ];
        string[] missing = [.. Expected.Except(found.Select(Describe))];
        string more = missing.Length > 1 ? $" and {missing.Length - 1} more" : "";

        // A server that does not use roles creates none.
        bool hasDeleted = missing.Length > 0 && missing.Length < Expected.Length;
        return CheckResult.Of(CheckKinds.Roles, "", hasDeleted ? missing[0] + more : null);
    }

    private static string Describe(KubernetesObject value) => $"the {value.Kind.Name} {value.Metadata.Name}";
}
