using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Access.Bootstrap;

/// <summary>
/// Publishes who signs the certificates of clients. Programs that serve an API of their own, such as metrics-server,
/// end at their start without it (kubernetes, pkg/controlplane/controller/clusterauthenticationtrust).
/// </summary>
/// <param name="writer">Writes the ConfigMap.</param>
/// <param name="kinds">Has that kind.</param>
/// <param name="authority">In PEM form.</param>
internal sealed class AuthenticationTrust(ObjectWriter writer, ServedKinds kinds, string authority)
{
    private const string Space = "kube-system";
    private const string Name = "extension-apiserver-authentication";
    private const string Key = "client-ca-file";

    /// <summary>Upstream's interval.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>Writes nothing if all is there. A failure is left to the next time.</summary>
    public async Task WriteAsync(CancellationToken stop)
    {
        var request = new WriteRequest(kinds.Find(ConfigMap.Definition), Space, Name)
        {
            User = UserInfo.Server,
            Cancellation = stop,
        };
        ApiResult<WriteResult> written = await writer.UpdateAsync(found => Add((ConfigMap)found.Clone()), request);
        if (written.Error?.Reason == "NotFound")
        {
            await writer.CreateAsync(
                Add(new ConfigMap { Metadata = new ObjectMeta { Namespace = Space, Name = Name } }), request);
        }
    }

    /// <summary>Restores it if somebody deletes it, until the server stops.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await Task.Delay(Interval, time, stop);
                await WriteAsync(stop);
            }
        }
        catch (OperationCanceledException)
        {
            // The server is stopping.
        }
    }

    /// <summary>Other servers of the cluster may have other authorities, which stay.</summary>
    private ConfigMap Add(ConfigMap map)
    {
        string known = (map.Data ??= []).GetValueOrDefault(Key, "");
        map.Data[Key] = known.Contains(authority, StringComparison.Ordinal) ? known
            : $"{known.TrimEnd()}\n{authority}\n".TrimStart();
        return map;
    }
}
