using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.Bench.Consensus;

/// <summary>The load generator asks whether the member serves (/readyz) and whether it leads (/metrics).</summary>
internal sealed class StatusPages(DotNextMember member) : IHttpFallback
{
    public Task HandleAsync(HttpContext context)
    {
        context.Response.StatusCode =
            member.HasLeader ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        return context.Response.WriteAsync($"etcd_server_is_leader {(member.IsLeader ? 1 : 0)}\n");
    }
}
