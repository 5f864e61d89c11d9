using System.Text.Json;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Publishes the CAs of client certificates and of this server's front proxy certificate. Aggregated API servers, such
/// as metrics-server, exit at startup without them (kubernetes,
/// pkg/controlplane/controller/clusterauthenticationtrust).
/// </summary>
/// <param name="writer">Writes the ConfigMap.</param>
internal sealed class AuthenticationTrust(ObjectWriter writer, ServedKinds kinds, ServerKeys keys)
{
    private const string SystemNamespace = "kube-system";
    private const string Name = "extension-apiserver-authentication";

    /// <summary>Upstream's interval.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>Authenticating proxies in front of this server; null if there are none.</summary>
    public RequestHeaders? OtherProxies { get; init; }

    /// <summary>Writes nothing if the ConfigMap is complete. A failed write is retried in the next interval.</summary>
    public async Task WriteAsync(CancellationToken stop)
    {
        var request = new WriteRequest(kinds.Find(ConfigMap.Definition), SystemNamespace, Name)
        {
            User = UserInfo.Server,
            Cancellation = stop,
        };
        ApiResult<WriteResult> written = await writer.UpdateAsync(found => Add((ConfigMap)found.Clone()), request);
        if (written.Error?.Reason == "NotFound")
        {
            await writer.CreateAsync(
                Add(new ConfigMap { Metadata = new ObjectMeta { Namespace = SystemNamespace, Name = Name } }), request);
        }
    }

    /// <summary>Restores the ConfigMap if somebody deletes it, until the server stops.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(Interval, time, stop);
            await WriteAsync(stop);
        }
    }

    /// <summary>Other servers of the cluster may have other CAs and names, which stay.</summary>
    private ConfigMap Add(ConfigMap map)
    {
        Dictionary<string, string> data = map.Data ??= [];
        AddAll(data, "client-ca-file", keys.Users.Pems, AddCA);
        if (keys.FrontProxyCAs is { } own)
        {
            AddAll(data, "requestheader-client-ca-file", AuthorityBundle.Split(own.Pem), AddCA);
            AddName(data, "requestheader-allowed-names", CertificateFiles.FrontProxyName);
            AddName(data, "requestheader-username-headers", FrontProxy.UserHeader);
            AddName(data, "requestheader-uid-headers", FrontProxy.UidHeader);
            AddName(data, "requestheader-group-headers", FrontProxy.GroupHeader);
            AddName(data, "requestheader-extra-headers-prefix", FrontProxy.ExtraPrefix);
        }

        if (OtherProxies is { Options: var other })
        {
            AddAll(data, "requestheader-client-ca-file", OtherProxies.CABundle, AddCA);
            AddAll(data, "requestheader-allowed-names", other.AllowedNames, AddName);
            AddAll(data, "requestheader-username-headers", other.UsernameHeaders, AddName);
            AddAll(data, "requestheader-uid-headers", other.UidHeaders, AddName);
            AddAll(data, "requestheader-group-headers", other.GroupHeaders, AddName);
            AddAll(data, "requestheader-extra-headers-prefix", other.ExtraPrefixes, AddName);
        }

        return map;
    }

    private static void AddAll(
        Dictionary<string, string> data,
        string key,
        IEnumerable<string> values,
        Action<Dictionary<string, string>, string, string> add)
    {
        foreach (string value in values)
        {
            add(data, key, value);
        }
    }

    private static void AddCA(Dictionary<string, string> data, string key, string ca)
    {
        string known = data.GetValueOrDefault(key, "");
        data[key] = known.Contains(ca, StringComparison.Ordinal) ? known
            : $"{known.TrimEnd()}\n{ca}\n".TrimStart();
    }

    /// <summary>Adds a name to an entry that holds a JSON array.</summary>
    private static void AddName(Dictionary<string, string> data, string key, string name)
    {
        string known = data.GetValueOrDefault(key, "").Trim();
        name = JsonEncodedText.Encode(name).Value;
        data[key] = known.Contains($"\"{name}\"", StringComparison.Ordinal) ? known
            : known.EndsWith("\"]", StringComparison.Ordinal) ? $"{known[..^1]},\"{name}\"]"
            : $"[\"{name}\"]";
    }
}
