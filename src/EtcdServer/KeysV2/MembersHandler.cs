using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>/v2/members and /v2/machines (etcd 3.5, v2http/client.go: membersHandler, machinesHandler).</summary>
internal sealed class MembersHandler(ServedStore store)
{
    public const string Path = "/v2/members";

    private const int BodyBytesMax = 1 << 20;

    public async Task HandleAsync(HttpContext context, RequestTarget target)
    {
        if (!await V2Response.AllowsAsync(context, "GET", "POST", "DELETE", "PUT"))
        {
            return;
        }

        context.Response.Headers["X-Etcd-Cluster-Id"] = store.Identity.Cluster.ToString();
        string name = target.Path[Path.Length..].TrimStart('/');
        await (context.Request.Method switch
        {
            "GET" => GetAsync(context, name),
            "POST" => AddAsync(context),
            _ => ChangeAsync(context, name),
        });
    }

    public async Task WriteMachinesAsync(HttpContext context)
    {
        if (await V2Response.AllowsAsync(context, "GET", "HEAD"))
        {
            IEnumerable<string> urls = MemberRoster.Read(store.Engine).Members
                .SelectMany(static member => member.ClientURLs).Order(StringComparer.Ordinal);
            await V2Response.WriteTextAsync(context, StatusCodes.Status200OK, string.Join(", ", urls));
        }
    }

    private Task GetAsync(HttpContext context, string name)
    {
        var roster = MemberRoster.Read(store.Engine);
        MemberId leader = store.Replica.Status.Leader;
        return name switch
        {
            "" => V2Response.WriteJsonAsync(
                context, StatusCodes.Status200OK, output => MemberJson.Write(output, roster.Members)),
            "leader" when roster.Find(leader) is { } member => V2Response.WriteJsonAsync(
                context, StatusCodes.Status200OK, output => MemberJson.Write(output, member)),
            "leader" => V2Response.WriteErrorAsync(
                context, StatusCodes.Status503ServiceUnavailable, "During election"),
            _ => V2Response.WriteErrorAsync(context, StatusCodes.Status404NotFound, "Not found"),
        };
    }

    private async Task AddAsync(HttpContext context)
    {
        if (await ReadUrlsAsync(context) is not { } urls)
        {
            return;
        }

        var request = new MemberAddRequest();
        request.PeerURLs.AddRange(urls);
        RpcResult<MemberAddResponse> result = await MakeAsync(context, PeerRequestKind.MemberAdd, request);
        await (result.IsOK
            ? V2Response.WriteJsonAsync(
                context, StatusCodes.Status201Created, output => MemberJson.Write(output, result.Value.Member))
            : WriteAsync(context, result.Status, default));
    }

    private async Task ChangeAsync(HttpContext context, string name)
    {
        if (name.Length == 0)
        {
            await V2Response.WriteTextErrorAsync(
                context, StatusCodes.Status405MethodNotAllowed, "Method Not Allowed");
            return;
        }

        if (!ulong.TryParse(name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong id))
        {
            await V2Response.WriteErrorAsync(context, StatusCodes.Status404NotFound, $"No such member: {name}");
            return;
        }

        bool removes = HttpMethods.IsDelete(context.Request.Method);
        if ((removes ? [] : await ReadUrlsAsync(context)) is not { } urls)
        {
            return;
        }

        var update = new MemberUpdateRequest { ID = id };
        update.PeerURLs.AddRange(urls);
        RpcResult<MemberAddResponse> result = removes
            ? await MakeAsync(context, PeerRequestKind.MemberRemove, new MemberRemoveRequest { ID = id })
            : await MakeAsync(context, PeerRequestKind.MemberUpdate, update);
        if (result.IsOK)
        {
            context.Response.StatusCode = StatusCodes.Status204NoContent;
            return;
        }

        await WriteAsync(context, result.Status, new MemberId(id));
    }

    private async Task<RpcResult<MemberAddResponse>> MakeAsync(
        HttpContext context, PeerRequestKind kind, IMessage request) =>
        await store.Cluster.Service.ChangeAsync(kind, request, context.RequestAborted);

    /// <summary>Null if the body was refused; the error response is written then.</summary>
    private static async Task<string[]?> ReadUrlsAsync(HttpContext context)
    {
        string type = (context.Request.ContentType ?? "").Split(';')[0].Trim();
        if (!type.Equals(V2Response.Json, StringComparison.OrdinalIgnoreCase))
        {
            await V2Response.WriteErrorAsync(
                context, StatusCodes.Status415UnsupportedMediaType,
                $"Bad Content-Type {type}, accept application/json");
            return null;
        }

        (string[] urls, string error) = MemberJson.ReadUrls(await FormBody.ReadAsync(context, BodyBytesMax) ?? []);
        if (error.Length == 0)
        {
            return urls;
        }

        await V2Response.WriteErrorAsync(context, StatusCodes.Status400BadRequest, error);
        return null;
    }

    private Task WriteAsync(HttpContext context, RpcStatus status, MemberId id)
    {
        if (status == EtcdErrors.MemberNotFound)
        {
            bool wasRemoved = MemberRoster.Read(store.Engine).WasRemoved(id);
            return wasRemoved
                ? V2Response.WriteErrorAsync(
                    context, StatusCodes.Status410Gone, $"Member permanently removed: {id}")
                : V2Response.WriteErrorAsync(context, StatusCodes.Status404NotFound, $"No such member: {id}");
        }

        return status == EtcdErrors.PeerUrlExists || status == EtcdErrors.MemberExists
            ? V2Response.WriteErrorAsync(
                context, StatusCodes.Status409Conflict,
                status == EtcdErrors.MemberExists ? "membership: ID exists" : "membership: peerURL exists")
            : V2Response.WriteErrorAsync(context, StatusCodes.Status500InternalServerError, status.Message ?? "");
    }
}
