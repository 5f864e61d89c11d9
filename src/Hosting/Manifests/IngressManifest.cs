using System.Net;
using Keelson.Hosting.Local;

namespace Keelson.Hosting.Manifests;

/// <summary>
/// The manifest of the Ingress controller. It is a file, so that <c>kubectl delete -f</c> can undo it.
/// </summary>
internal static class IngressManifest
{
    /// <summary>Begins the template's lines that only the Gateway API needs.</summary>
    private const string GatewayMark = "#+";

    private static readonly HintFile File = new("ingress.yaml");

    /// <returns>The manifest's path.</returns>
    public static string Write(
        string directory, bool hasGatewayApi, IEnumerable<IPNetwork> podRanges, Action<string> warn)
    {
        using var text = new StreamReader(typeof(IngressManifest).Assembly.GetManifestResourceStream("traefik.yaml")!);
        // Traefik matches a listener's port with those of its entry points (entryPointName in its Gateway provider).
        // Other clusters keep the high ports, which their NetworkPolicies may name.
        IEnumerable<string> lines =
            from line in text.ReadToEnd().TrimEnd().Split('\n')
            where hasGatewayApi || !line.StartsWith(GatewayMark, StringComparison.Ordinal)
            select line.Replace(GatewayMark, "", StringComparison.Ordinal)
                .Replace("$POD_RANGES", string.Join(',', podRanges), StringComparison.Ordinal)
                .Replace("$HTTP_PORT", hasGatewayApi ? "80" : "8000", StringComparison.Ordinal)
                .Replace("$HTTPS_PORT", hasGatewayApi ? "443" : "8443", StringComparison.Ordinal);
        File.TryWrite(directory, lines, warn);
        return File.PathIn(directory);
    }
}
