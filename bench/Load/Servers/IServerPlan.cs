using System.Net;

namespace Keelson.Bench.Load.Servers;

/// <summary>How to start a server, and how to tell that it is ready.</summary>
internal interface IServerPlan
{
    /// <summary>Where it serves.</summary>
    IPEndPoint Client { get; }

    /// <summary>The line it prints when it is ready; null to poll /readyz without TLS instead.</summary>
    string? ReadyLine { get; }

    /// <summary>Its flags.</summary>
    /// <param name="folder">Where its data belongs.</param>
    IEnumerable<string> Arguments(string folder);
}
