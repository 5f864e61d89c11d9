using System.Net;

namespace Keelson.ApiServer.Requests;

/// <summary>Decides whether a response is worth compressing.</summary>
internal static class Compression
{
    public const string Encoding = "gzip";

    /// <summary>apiserver, pkg/endpoints/handlers/responsewriters/writers.go: defaultGzipThresholdBytes.</summary>
    private const int BytesMin = 128 * 1024;

    /// <param name="accepted">The request's Accept-Encoding.</param>
    /// <param name="client">The client's address; null if the request did not come over the network.</param>
    public static bool ShouldCompress(long length, string accepted, IPAddress? client) =>
        length > BytesMin && client is not null && !IPAddress.IsLoopback(client) && Accepts(accepted);

    private static bool Accepts(string accepted)
    {
        foreach (string coding in accepted.Split(',', StringSplitOptions.TrimEntries))
        {
            string[] parts = coding.Split(';', StringSplitOptions.TrimEntries);
            if (parts[0].Equals(Encoding, StringComparison.OrdinalIgnoreCase))
            {
                return !(parts is [_, var weight, ..] && weight.TrimEnd('0', '.') is "q=" or "Q=");
            }
        }

        return false;
    }
}
