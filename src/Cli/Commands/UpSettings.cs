using System.CommandLine;
using Keelson.Cli.ControlPlane;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Commands;

/// <summary>The values of the options of <c>keelson up</c>.</summary>
internal sealed record UpSettings(string Directory, int ApiPort, int? StorePort, string? TokenFile, string LogLevel)
{
    public required ParseResult Flags { get; init; }

    public required RemoteStoreFlags RemoteStore { get; init; }

    public required ControlPlaneOptions ControlPlane { get; init; }
}
