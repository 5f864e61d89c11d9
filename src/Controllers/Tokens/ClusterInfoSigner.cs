using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;

namespace Keelson.Controllers.Tokens;

/// <summary>
/// Signs the public ConfigMap cluster-info with each bootstrap token, so that a node that has one can trust the
/// CA in it (kubernetes, pkg/controller/bootstrap/bootstrapsigner.go).
/// </summary>
internal sealed class ClusterInfoSigner : IController
{
    private const string SignaturePrefix = "jws-kubeconfig-";

    private static readonly ObjectKey Info = new("kube-public", "cluster-info");

    private readonly ILister<ConfigMap> _maps;
    private readonly ILister<Secret> _tokens;

    public ClusterInfoSigner(Watches watches)
    {
        _maps = watches.FollowSelected<ConfigMap>(Info.Namespace, $"metadata.name={Info.Name}", static _ => [Info]);
        _tokens = watches.FollowSelected<Secret>(
            BootstrapToken.SystemNamespace, $"type={BootstrapToken.Type}", static _ => [Info]);
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _maps.Find(Info.Namespace, Info.Name) is { } map ? Of(map, _tokens.List(), now) : Plan.Nothing;

    public static Plan Of(ConfigMap map, IEnumerable<Secret> secrets, DateTimeOffset now)
    {
        if (map.Data?.GetValueOrDefault("kubeconfig") is not { } content)
        {
            return Plan.Nothing;
        }

        BootstrapToken[] tokens =
            [.. secrets.Select(static secret => new BootstrapToken(secret))
                .Where(token => token.IsValidFor("signing", now))];
        ConfigMap signed = map.Clone();
        signed.Data = map.Data.Where(static pair => !pair.Key.StartsWith(SignaturePrefix, StringComparison.Ordinal))
            .Concat(tokens.Select(token => KeyValuePair.Create(SignaturePrefix + token.Id, Sign(content, token))))
            .ToDictionary();
        return new Plan
        {
            Writes = signed.DeepEquals(map) ? [] : [new Write.Update(signed)],
            RequeueAfter = tokens.Min(token => BootstrapTokenCleaner.DelayUntil(token.Expiration, now)),
        };
    }

    /// <summary>A signature with a detached payload (RFC 7515, appendix F).</summary>
    private static string Sign(string content, BootstrapToken token)
    {
        string header = Encode($$"""{"alg":"HS256","kid":"{{token.Id}}"}""");
        byte[] signature = HMACSHA256.HashData(
            Encoding.UTF8.GetBytes(token.Key), Encoding.UTF8.GetBytes($"{header}.{Encode(content)}"));
        return $"{header}..{Base64Url.EncodeToString(signature)}";

        static string Encode(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));
    }
}
