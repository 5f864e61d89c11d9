using Keelson.Network.Names;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Names;

/// <summary>Turns queries into responses, however they came. Safe for parallel use.</summary>
internal sealed class Responder(NamePlan plan, Forwarder forwarder, NameCounters counters, ILogger logger)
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
        DnsMessage answer;
        try
        {
            answer = Responses.FaultOf(query) is { } fault ? new DnsMessage { Code = fault } : await AnswerAsync(query);
        }
        catch (Exception exception)
        {
            answer = new DnsMessage { Code = ResponseCode.ServFail };
            if (Interlocked.Exchange(ref _hasFailed, 1) == 0)
            {
                logger.QueryFailed(exception);
            }
        }

        counters.CountResponse(answer.Code);

        // Not a counter: a client that asks for A and AAAA in turns would always get the same of two addresses.
        return Responses.To(query, answer, Random.Shared.Next());
    }

    private async ValueTask<DnsMessage> AnswerAsync(DnsMessage query)
    {
        PlannedAnswer planned = plan.Answer(query.Question!.Name, query.Question.Type);
        return planned.Outside is { } name
            ? Responses.Join(planned.Known, await forwarder.AnswerAsync(OutsideQuestion.Of(query, name)))
            : planned.Known;
    }
}
