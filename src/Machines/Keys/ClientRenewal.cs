using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Membership;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;
using Keelson.Objects.MetaV1;
using Keelson.Objects.RbacV1;

namespace Keelson.Machines.Keys;

/// <summary>Brings nodes, namespaces and tokens to the CAs that the masters have now.</summary>
/// <param name="directory">A master's.</param>
/// <param name="masters">Their nodes run in their processes, and need nothing.</param>
internal sealed class ClientRenewal(
    ApiClient client, string directory, IReadOnlyList<string> masters, RotationWait wait)
{
    public RotationChoices Choices { get; init; }

    /// <summary>Returns when each node has the CAs, and a certificate of the one that signs.</summary>
    public async Task UpdateNodesAsync(RotationPlan plan)
    {
        string version = $"{plan.Id}-{plan.Stage}";
        await wait.DoAsync(() => PublishAsync(version));
        await wait.UntilAsync(async () =>
        {
            ObjectList<Node> all = await client.ListAsync<Node>("", new(), wait.Stop);
            Node[] behind = [.. all.Items.Where(node => IsBehind(node, version))];
            foreach (Node node in behind.Where(node => NodeTrust.WantedOf(node) != version))
            {
                await NodeTrust.AnnotateAsync(client, node, NodeTrust.Wanted, version, wait.Stop);
            }

            Node[] awaited = Choices.HasFlag(RotationChoices.Force) ? Array.FindAll(behind, MayFollow) : behind;
            return awaited.Length == 0 ? null
                : $"the nodes {Finding.List(awaited.Select(static node => node.Metadata.Name))}, which must run this "
                    + "version. With --force, those that are not ready and kubelets must join again";
        });
    }

    public Task WaitForNamespacesAsync() => wait.UntilAsync(async () =>
    {
        var roots = new ListOptions { FieldSelector = "metadata.name=kube-root-ca.crt" };
        HashSet<string> active =
        [
            .. from space in (await client.ListAsync<Namespace>("", new(), wait.Stop)).Items
               where space.Status.Phase == "Active"
               select space.Metadata.Name,
        ];
        return (from map in (await client.ListAsync<ConfigMap>("", roots, wait.Stop)).Items
                where active.Contains(map.Metadata.Namespace) && !Choices.HasFlag(RotationChoices.Force)
                    && map.Data?.GetValueOrDefault("ca.crt")?.Trim() != Read("serving-ca").Trim()
                select $"the controllers to update kube-root-ca.crt in {map.Metadata.Namespace}").FirstOrDefault();
    });

    /// <summary>
    /// The controller fills an empty token in. Copies of the old one stop working at the rotation's end.
    /// </summary>
    public Task RenewTokenSecretsAsync() => new SecretRewrite(client, wait).RunAsync(
        "type=kubernetes.io/service-account-token",
        static secret => secret.Immutable != true && secret.Data?.Remove(TokenSecrets.TokenKey) == true);

    /// <summary>A whole second, as times of creation are, that has begun when this returns.</summary>
    public async Task<DateTimeOffset> WaitForNextSecondAsync()
    {
        DateTimeOffset now = wait.Context.Time.GetUtcNow();
        DateTimeOffset next = DateTimeOffset.FromUnixTimeSeconds(now.ToUnixTimeSeconds() + 1);
        await Task.Delay(next - now, wait.Context.Time, wait.Stop);
        return next;
    }

    /// <summary>API servers only add to the CAs that aggregated servers trust.</summary>
    public Task RetireAsync() => wait.DoAsync(async () =>
    {
        ConfigMap map =
            await client.GetAsync<ConfigMap>("kube-system", "extension-apiserver-authentication", wait.Stop);
        foreach ((string key, string name) in
            ((string, string)[])[("client-ca-file", "client-ca"), ("requestheader-client-ca-file", "front-proxy-ca")])
        {
            IEnumerable<string> kept = AuthorityBundle.Split(map.Data!.GetValueOrDefault(key, "")).Where(pem =>
                pem == Read(name).Trim() || !SubjectOf(pem).StartsWith($"CN=keelson-{name}", StringComparison.Ordinal));
            map.Data![key] = string.Concat(kept.Select(static pem => $"{pem}\n"));
        }

        await client.UpdateAsync(map, wait.Stop);
        if (await client.FindAsync<ConfigMap>(ClusterInfo.PublicNamespace, ClusterInfo.Name, wait.Stop) is { } info)
        {
            // The next token brings it back, with the new CAs.
            await client.DeleteAsync(info);
        }
    });

    private static string SubjectOf(string pem) => X509Certificate2.CreateFromPem(pem).Subject;

    private static bool MayFollow(Node node) =>
        NodeStates.IsReady(node) && node.Status.NodeInfo.KubeletVersion.Contains("keelson", StringComparison.Ordinal);

    private bool IsBehind(Node node, string version) => !masters.Contains(node.Metadata.Name)
        && node.Metadata.Labels?.ContainsKey(SimulatedNode.Label) != true
        && node.Metadata.Annotations?.GetValueOrDefault(NodeTrust.Present) != version;

    private string Read(string name) => File.ReadAllText(Path.Combine(directory, "pki", $"{name}.crt"), Encoding.ASCII);

    private async Task PublishAsync(string version)
    {
        ConfigMap map =
            NodeTrust.ToConfigMap(version, Read("serving-ca"), Read("node-ca"), SubjectOf(Read("client-ca")));
        KubernetesObject[] objects =
        [
            map,
            new Role { Metadata = map.Metadata, Rules = [JoinTokens.ReadRule("configmaps", map.Metadata.Name)] },
            new RoleBinding
            {
                Metadata = map.Metadata,
                RoleRef = new() { ApiGroup = Role.Definition.Group, Kind = "Role", Name = map.Metadata.Name },
                Subjects = [new() { Kind = "Group", Name = "system:nodes" }],
            },
        ];
        foreach (KubernetesObject value in objects)
        {
            await client.ApplyAsync(value, "keelson", force: true, wait.Stop);
        }
    }
}
