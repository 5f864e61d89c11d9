using System.Net.Security;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>Who the clients are, and where their keys go.</summary>
/// <param name="prefix">It ends with a slash.</param>
internal sealed class StoreAccess(string prefix)
{
    public string Prefix => prefix;

    public Func<SslClientAuthenticationOptions>? Tls { get; init; }

    public string? User { get; init; }

    public string Password { get; init; } = "";

    /// <summary>Moves a request under the prefix. Every request passes here, so none can reach another key.</summary>
    public Operation Confine(Operation request) => request switch
    {
        Operation.Put put => put with { Key = prefix + put.Key },
        Operation.Range range => range with { Key = prefix + range.Key, RangeEnd = EndOf(range.RangeEnd) },
        Operation.DeleteRange range => range with { Key = prefix + range.Key, RangeEnd = EndOf(range.RangeEnd) },
        Operation.Txn txn => new Operation.Txn(
            [.. txn.Compares.Select(each => each with { Key = prefix + each.Key, RangeEnd = EndOf(each.RangeEnd) })],
            [.. txn.Success.Select(Confine)],
            [.. txn.Failure.Select(Confine)]),
        _ => request,
    };

    public string EndOf(string rangeEnd) => rangeEnd switch
    {
        "" => "",
        KeyInterval.ToEnd => $"{prefix[..^1]}0",
        _ => prefix + rangeEnd,
    };

    public OperationResult Strip(OperationResult result) => result with
    {
        KeyValues = [.. result.KeyValues.Select(Strip)],
        Responses = [.. result.Responses.Select(Strip)],
        Keys = [.. result.Keys.Select(key => Strip(new KeyValue(key)).Key)],
    };

    /// <summary>A faulty server may send somebody else's data, which must not get into a report.</summary>
    public KeyValue Strip(KeyValue found) => found.Key.StartsWith(prefix, StringComparison.Ordinal)
        ? found with { Key = found.Key[prefix.Length..] }
        : found with { Key = "(outside the prefix)", Value = "" };
}
