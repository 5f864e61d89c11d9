using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.RbacV1;

namespace Keelson.Machines.Membership;

/// <summary>
/// Bootstrap tokens and the rights of their holders. Group and bindings are kubeadm's (kubernetes,
/// cmd/kubeadm/app/phases/bootstraptoken), so that its tokens and ours serve its nodes and ours.
/// </summary>
/// <param name="client">An administrator's.</param>
internal sealed class JoinTokens(ApiClient client)
{
    public const string SystemNamespace = "kube-system";
    public const string SecretsKey = "encrypted";

    private const string Type = "bootstrap.kubernetes.io/token";
    private const string NamePrefix = "bootstrap-token-";
    private const string Group = "system:bootstrappers:kubeadm:default-node-token";
    private const string Approval = "system:certificates.k8s.io:certificatesigningrequests";
    private const string ForMasters = "for masters";
    private const string FromSetup = "for nodes, from keelson setup";
    private const string Letters = "abcdefghijklmnopqrstuvwxyz0123456789";
    private const int IdLength = 6;
    private const int SecretLength = 16;

    public static bool IsToken(string text) =>
        text.Split('.') is [{ Length: IdLength } id, { Length: SecretLength } secret]
        && (id + secret).All(Letters.Contains);

    /// <summary>The Secret in which the holder of a token finds the <see cref="MasterSecrets"/>.</summary>
    public static string SecretsNameOf(string token, MachineRole role) => $"keelson-{role.Noun()}-{token[..IdLength]}";

    public static string TextOf(Secret token, string key) =>
        Encoding.UTF8.GetString(token.Data?.GetValueOrDefault(key) ?? []);

    public static bool IsForMasters(Secret token) => TextOf(token, "description") == ForMasters;

    /// <summary>Null for a token that never expires.</summary>
    public static DateTimeOffset? EndOf(Secret token) =>
        DateTimeOffset.TryParse(TextOf(token, "expiration"), CultureInfo.InvariantCulture, out DateTimeOffset end)
            ? end
            : null;

    /// <summary>Lets everybody read cluster-info, and holders of tokens become nodes.</summary>
    public async Task OpenClusterAsync(ConfigMap info)
    {
        const string Reader = "kubeadm:bootstrap-signer-clusterinfo";
        const string NodeReader = "kubeadm:get-nodes";
        await ApplyAsync(info);
        await AllowPathsAsync("keelson:names", [$"{MachineNames.Path}/*"], Group, "system:nodes");
        await AllowAsync(
            new ObjectMeta { Namespace = ClusterInfo.PublicNamespace, Name = Reader },
            ReadRule("configmaps", ClusterInfo.Name),
            "system:anonymous");
        await ApplyAsync(new ClusterRole { Metadata = new() { Name = NodeReader }, Rules = [ReadRule("nodes")] });
        await BindAsync(NodeReader, NodeReader, Group);
        await BindAsync("kubeadm:kubelet-bootstrap", "system:node-bootstrapper", Group);
        await BindAsync("kubeadm:node-autoapprove-bootstrap", $"{Approval}:nodeclient", Group);
        await BindAsync("kubeadm:node-autoapprove-certificate-rotation", $"{Approval}:selfnodeclient", "system:nodes");
    }

    /// <summary>Lets groups read paths below /keelson.</summary>
    public async Task AllowPathsAsync(string role, string[] paths, params string[] groups)
    {
        var rule = new PolicyRule { Verbs = ["get"], NonResourceURLs = [.. paths.Select(path => $"/keelson/{path}")] };
        await ApplyAsync(new ClusterRole { Metadata = new() { Name = role }, Rules = [rule] });
        await BindAsync(role, role, groups);
    }

    /// <param name="end">Null for never.</param>
    /// <param name="encrypted">The <see cref="MasterSecrets"/>, which end with the token; null for a node's.</param>
    /// <returns>ID.SECRET.</returns>
    public Task<string> CreateAsync(MachineRole role, DateTimeOffset? end, byte[]? encrypted) =>
        CreateAsync(role, $"for {role.Noun()}s", end, encrypted);

    /// <summary>
    /// The nodes' token that <c>keelson setup</c> prints. A setup that is repeated gets the same token for the first
    /// half of its life, so that such tokens do not pile up.
    /// </summary>
    public async Task<(string Token, DateTimeOffset End)> FindOrCreateForSetupAsync(DateTimeOffset now, TimeSpan ttl)
    {
        foreach (Secret token in await ListAsync())
        {
            if (TextOf(token, "description") == FromSetup && EndOf(token) is { } end && end - now >= ttl / 2)
            {
                return ($"{TextOf(token, "token-id")}.{TextOf(token, "token-secret")}", end);
            }
        }

        return (await CreateAsync(MachineRole.Node, FromSetup, now + ttl, encrypted: null), now + ttl);
    }

    public async Task<bool> HasAsync(string token, CancellationToken cancellation) =>
        await client.FindAsync<Secret>(SystemNamespace, NamePrefix + token[..IdLength], cancellation) is not null;

    public async Task<IReadOnlyList<Secret>> ListAsync() =>
        (await client.ListAsync<Secret>(SystemNamespace, new ListOptions { FieldSelector = $"type={Type}" })).Items;

    /// <param name="token">Whole, or its id.</param>
    /// <exception cref="IOException">There is no such token.</exception>
    public async Task DeleteAsync(string token)
    {
        string id = token.Split('.')[0];
        await client.DeleteAsync((await ListAsync()).FirstOrDefault(secret => secret.Metadata.Name == NamePrefix + id)
            ?? throw new IOException($"there is no token {id}: `keelson token list` shows the existing ones"));
    }

    public static PolicyRule ReadRule(string resource, params string[] names) =>
        new() { Verbs = ["get"], ApiGroups = [""], Resources = [resource], ResourceNames = [.. names] };

    private async Task<string> CreateAsync(
        MachineRole role, string description, DateTimeOffset? end, byte[]? encrypted)
    {
        string id = RandomNumberGenerator.GetString(Letters, IdLength);
        string secret = RandomNumberGenerator.GetString(Letters, SecretLength);
        Dictionary<string, string> texts = new()
        {
            ["token-id"] = id,
            ["token-secret"] = secret,
            ["usage-bootstrap-authentication"] = "true",
            ["usage-bootstrap-signing"] = "true",
            ["auth-extra-groups"] = Group,
            ["description"] = description,
        };
        if (end is { } time)
        {
            texts["expiration"] = Rfc3339.InSeconds(time);
        }

        var metadata = new ObjectMeta { Namespace = SystemNamespace, Name = NamePrefix + id };
        Secret token = await client.CreateAsync(new Secret { Metadata = metadata, Type = Type, StringData = texts });
        if (encrypted is not null)
        {
            await ShareAsync(token, id, encrypted, role);
        }

        return $"{id}.{secret}";
    }

    private async Task ShareAsync(Secret token, string id, byte[] encrypted, MachineRole role)
    {
        var metadata = new ObjectMeta
        {
            Namespace = SystemNamespace,
            Name = SecretsNameOf(id, role),
            OwnerReferences =
                [new() { ApiVersion = "v1", Kind = "Secret", Name = token.Metadata.Name, Uid = token.Metadata.Uid }],
        };
        await client.CreateAsync(new Secret { Metadata = metadata, Data = new() { [SecretsKey] = encrypted } });
        await AllowAsync(metadata, ReadRule("secrets", metadata.Name), $"system:bootstrap:{id}");
    }

    private async Task AllowAsync(ObjectMeta metadata, PolicyRule rule, string user)
    {
        await ApplyAsync(new Role { Metadata = metadata, Rules = [rule] });
        await ApplyAsync(new RoleBinding
        {
            Metadata = metadata,
            RoleRef = new() { ApiGroup = Role.Definition.Group, Kind = "Role", Name = metadata.Name },
            Subjects = [new() { Kind = "User", Name = user }],
        });
    }

    private Task BindAsync(string name, string role, params string[] groups) => ApplyAsync(new ClusterRoleBinding
    {
        Metadata = new() { Name = name },
        RoleRef = new() { ApiGroup = Role.Definition.Group, Kind = "ClusterRole", Name = role },
        Subjects = [.. groups.Select(static group => new Subject { Kind = "Group", Name = group })],
    });

    private async Task ApplyAsync(KubernetesObject value) => await client.ApplyAsync(value, "keelson", force: true);
}
