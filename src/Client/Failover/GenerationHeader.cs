using System.Net.Http.Headers;

namespace Keelson.Client.Failover;

/// <summary>
/// Says with a master's readiness when its cluster was last founded, restored or forced, in milliseconds since 1970.
/// A restored cluster and the one that it replaces have the same keys, so only this tells them apart.
/// </summary>
internal static class GenerationHeader
{
    public const string Name = "Keelson-Generation-Began";

    /// <summary>In a request, it makes a master of an earlier cluster refuse.</summary>
    public const string Earliest = "Keelson-Generation-Earliest";

    public static void Demand(HttpRequestHeaders request, long earliest)
    {
        if (earliest > 0)
        {
            request.Add(Earliest, earliest.ToString(CultureInfo.InvariantCulture));
        }
    }

    /// <summary>
    /// A ready server that says nothing uses an external store, which no restored cluster does, and so counts
    /// as the earliest. Null if the response tells nothing, as a refusal does.
    /// </summary>
    public static long? Read(HttpResponseMessage response)
    {
        if (response.Headers.TryGetValues(Name, out IEnumerable<string>? values)
            && TryParse(values.First(), out long began))
        {
            return began;
        }

        return response.IsSuccessStatusCode ? 0 : null;
    }

    public static bool TryParse(string? text, out long began) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out began);
}
