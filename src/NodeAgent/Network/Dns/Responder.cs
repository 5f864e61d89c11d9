using Keelson.Network.Dns;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>Turns queries into responses, however they came. Safe for parallel use.</summary>
internal sealed class Responder(DnsPlan plan, Forwarder forwarder, DnsCounters counters, ILogger logger)
{
    private int _hasFailed;

    /// <returns>Null for a message that gets no response.</returns>
    public DnsMessage? ReadQuery(ReadOnlySpan<byte> bytes)
    {
        counters.CountQuery();
        DnsMessage? query = Responses.ReadQuery(bytes);
        if (query is null)
        {
            counters.CountDrop();
        }

        return query;
    }

    /// <summary>Completes at once unless a resolver must be asked, and never fails.</summary>
    public async ValueTask<DnsMessage> RespondAsync(DnsMessage query)
    {
        DnsMessage response;
        try
        {
            response =
                Responses.ErrorOf(query) is { } error ? new DnsMessage { Code = error } : await ReplyAsync(query);
        }
        catch (Exception exception)
        {
            response = new DnsMessage { Code = ResponseCode.ServFail };
            if (Interlocked.Exchange(ref _hasFailed, 1) == 0)
            {
                logger.QueryFailed(exception);
            }
        }

        counters.CountResponse(response.Code);

        // Not a counter: a client that asks for A and AAAA in turns would always get the same of two addresses.
        return Responses.To(query, response, Random.Shared.Next());
    }

    private async ValueTask<DnsMessage> ReplyAsync(DnsMessage query)
    {
        PlannedResponse planned = plan.Respond(query.Question!.Name, query.Question.Type);
        return planned.Outside is { } name
            ? Responses.Join(planned.Known, await forwarder.RespondAsync(UpstreamQuery.Of(query, name)))
            : planned.Known;
    }
}
