using System.Net;
using Keelson.Base.Codec;

namespace Keelson.NodeAgent.Runtime;

/// <summary>Where a pod looks for the names of Services.</summary>
public sealed record ClusterNames(string Domain, IPAddress Server)
{
    private const string Separator = " at ";

    /// <summary>The form in a sandbox's label, which also reads well in a message.</summary>
    public override string ToString() => $"{Domain}{Separator}{Server}";

    /// <summary>Null unless the text is one of <see cref="ToString"/>.</summary>
    internal static ClusterNames? Parse(string text) =>
        text.Split(Separator) is [var domain, var address] && IPText.TryParse(address, out IPAddress? server)
            ? new(domain, server)
            : null;

    internal string OfService(string space, string name) => $"{name}.{space}.svc.{Domain}";
}
